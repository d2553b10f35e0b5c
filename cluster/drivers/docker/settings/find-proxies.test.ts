import t from "tap";
import { setEnvironment } from "../testing/set-environment.ts";
import { findProxies } from "./find-proxies.ts";

t.test("containers use the user's proxies", (t) => {
  const folder = t.testdir({
    "config.json": JSON.stringify({
      proxies: {
        default: { httpProxy: "http://proxy.example:3128" },
        "tcp://ci:2375": { httpsProxy: "http://ci.example:3128" },
      },
    }),
  });
  setEnvironment(t, {
    DOCKER_CONFIG: folder,
    https_proxy: "http://ours.example:3128",
    ALL_PROXY: "socks5://localhost:1080",
    NO_PROXY: "localhost",
  });

  t.same(findProxies("unix:///var/run/docker.sock"), {
    HTTP_PROXY: "http://proxy.example:3128",
    http_proxy: "http://proxy.example:3128",
    HTTPS_PROXY: "http://ours.example:3128",
    https_proxy: "http://ours.example:3128",
    NO_PROXY: "localhost",
    no_proxy: "localhost",
  });
  t.match(findProxies("tcp://ci:2375"), { HTTPS_PROXY: "http://ci.example:3128" });
  t.end();
});
