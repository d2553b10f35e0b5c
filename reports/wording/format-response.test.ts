import t from "tap";
import { formatResponse } from "./format-response.ts";

t.test("JSON is indented without changing its values, even if it was cut", async (t) => {
  t.equal(
    formatResponse('200 {"id":9007199254740993, "a":{"b":[1,2]},"c":"x, \\"{y'),
    '200 {\n  "id": 9007199254740993,\n  "a": {\n    "b": [1,2]\n  },\n  "c": "x, \\"{y',
  );
  t.equal(formatResponse("500 [error] a, b\u202e"), "500 [error] a, b\\u202e");
});
