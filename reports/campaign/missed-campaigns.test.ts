import t from "tap";
import { campaignsOverdue, missedCampaigns } from "./missed-campaigns.ts";

/** Noon on days in December 2026, which starts on a Tuesday. Noon is the same day in most time zones. */
const december = (...days: number[]): string[] =>
  days.map((day) => `2026-12-${String(day).padStart(2, "0")}T12:00:00.000Z`);
const missing = (campaigns: readonly number[], until: number): number[] =>
  missedCampaigns(december(...campaigns), december(until)[0] ?? "").map((day) =>
    Number(day.slice(8)),
  );

t.test("a daily campaign reports every skipped day as missing", async (t) => {
  t.same(missing([1, 2, 3, 4, 5], 6), []);
  t.same(missing([1, 2, 3, 4, 5], 9), [6, 7, 8]);
  t.same(missing([1, 2, 3, 4, 5, 6, 8, 9, 10, 11, 12, 13, 14, 15], 31).length, 15);
});

t.test("a start that is hours late counts for its scheduled day", async (t) => {
  const campaigns = ["2026-12-01T01:00:00Z", "2026-12-02T09:00:00Z", "2026-12-03T01:00:00Z"];
  t.same(missedCampaigns(campaigns, "2026-12-04T10:00:00Z"), []);
  t.same(missedCampaigns(campaigns, "2026-12-06T01:00:00Z"), ["2026-12-04", "2026-12-05"]);
});

t.test("days that never have a campaign are not missing", async (t) => {
  const weekdays = [1, 2, 3, 4, 7, 8, 9, 10, 11, 14, 15, 16, 17, 18];
  t.same(missing(weekdays.slice(0, 4), 7), [], "the first weekend");
  t.same(missing(weekdays, 21), [], "a later one");
  t.same(missing(weekdays, 23), [21, 22], "but a Monday and a Tuesday are");
  t.same(missing([2, 9, 16], 23), [], "one a week");
  t.same(missing([2, 9, 16], 30), [23]);
});

t.test("nothing is missing without a regular schedule", async (t) => {
  t.same(missing([1, 2], 9), [], "two nights are none");
  t.same(missing([1, 1, 1, 1], 9), [], "nor are four runs of one day");
  t.same(missing([1, 5, 6, 14], 24), []);
  t.same(missing([], 9), []);
});

t.test("a campaign is overdue from hours after its usual start until a month later", async (t) => {
  const starts = december(1, 2, 3, 4);
  const overdue = (now: string): number => campaignsOverdue(starts, Date.parse(now)).length;
  t.same(overdue("2026-12-05T13:00:00Z"), 0, "late");
  t.same(campaignsOverdue(december(7, 8, 9), Date.parse("2026-12-11T20:00:00Z")), [
    "2026-12-10",
    "2026-12-11",
  ]);
  t.same(overdue("2027-03-01T12:00:00Z"), 0, "given up");
  t.same(campaignsOverdue([], 0), []);
});
