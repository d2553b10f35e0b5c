// Detects nightly campaigns that did not run. The schedule is inferred from the start times of the earlier campaigns. An "age" is
// a number of days before `until`.

const dayMs = 24 * 3_600_000;
const weeksMax = 4;

/**
 * Returns the days between the latest campaign and `until` on which a campaign was due, in time order and formatted as
 * `2026-12-04`. `starts` are in ISO 8601, in any order.
 *
 * A mostly daily campaign is due on each weekday on which it ran at all in the four weeks before the gap. Any other campaign
 * is due on weekdays on which it usually ran. With under two weeks of data, only mostly daily campaigns are due, and on
 * weekends only if they ever ran on a weekend. Weekdays use the local time zone, as cron does.
 */
export function missedCampaigns(starts: readonly string[], until: string): string[] {
  const untilMs = Date.parse(until);
  // Round the ages, so that a start that is hours late still counts for its scheduled day.
  const ages = starts.map((start) => Math.round((untilMs - Date.parse(start)) / dayMs));
  const had = new Set(ages.filter((age) => age > 0));
  if (had.size < 3) return [];
  const [latest, oldest] = [Math.min(...had), Math.max(...had)];
  const dateOf = (age: number): Date => new Date(untilMs - age * dayMs);
  const isMostlyDaily = had.size / (oldest - latest + 1) > 0.6;
  const runsAtWeekends = [0, ...had].some((age) => isWeekend(dateOf(age)));
  const isDue = (age: number): boolean => {
    const weeks = sameDays(age, latest, oldest);
    const ran = weeks.filter((week) => had.has(week)).length;
    if (weeks.length >= 2) return isMostlyDaily ? ran > 0 : ran * 2 > weeks.length;
    return isMostlyDaily && (runsAtWeekends || !isWeekend(dateOf(age)));
  };
  const between = Array.from({ length: latest - 1 }, (_, at) => latest - 1 - at);
  return between.filter(isDue).map((age) => dateOf(age).toISOString().slice(0, 10));
}

/** A campaign that starts up to this much later than usual is late, not missing. */
const lateMs = 6 * 3_600_000;
const givenUpAfter = 30;

/**
 * Like `missedCampaigns`, for the time since the latest campaign. After a month without a campaign, it is considered
 * discontinued and nothing is missing.
 */
export function campaignsOverdue(starts: readonly string[], nowMs: number): string[] {
  const latestMs = Math.max(...starts.map((start) => Date.parse(start)));
  const campaigns = Math.floor((nowMs - lateMs - latestMs) / dayMs);
  if (!(campaigns > 0 && campaigns <= givenUpAfter)) return [];
  return missedCampaigns(starts, new Date(latestMs + (campaigns + 1) * dayMs).toISOString());
}

/** The ages of the same weekday in recent weeks, from `latest` back to the oldest campaign at most. */
function sameDays(age: number, latest: number, oldest: number): number[] {
  const first = age + 7 * Math.ceil((latest - age) / 7);
  const weeks = Array.from({ length: weeksMax }, (_, at) => first + 7 * at);
  return weeks.filter((week) => week <= oldest);
}

function isWeekend(date: Date): boolean {
  return [0, 6].includes(date.getDay());
}
