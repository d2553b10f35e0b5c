// The build bundles this file apart, so that only a command that reads a page loads the parser. Templates cannot wait for `import()`.
module.exports = require("htmlparser2");
