import t from "tap";
import { FaultIds } from "./plan/fault-ids.ts";
import { faultRecords, type NemesisLine, storedLine } from "./verdict/fault-records.ts";

t.test("a history calls the admin fault `order`, and its record calls it `admin`", async (t) => {
  const id = new FaultIds().next("admin");
  const line: NemesisLine = {
    process: "nemesis",
    type: "info",
    f: "inject",
    value: { id, fault: "admin", targets: ["n1"], detail: { order: "promote" }, effect: {} },
  };

  const stored = storedLine(line);
  const [record] = faultRecords([{ ...stored, time: 0 }]);

  t.hasStrict(stored.value, { id: "order-1", fault: "order" });
  t.hasStrict(record, { id: "order-1", fault: "admin", display: { name: "admin" } });
});
