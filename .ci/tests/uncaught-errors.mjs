// Replaces "async-hook-domain" in a batch. tap uses that package to find the test that caused an uncaught error, and its
// hooks make every promise several times as slow. Tests run one at a time, so `file-test.mjs` fails the running test instead.
export class Domain {
  destroy() {}
}
