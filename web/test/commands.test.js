import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCommand } from "../static/js/commands/parse.js";
import { parseReminder } from "../static/js/commands/reminder-time.js";
import { inputValueOf } from "../static/js/scheduled/times.js";

process.env.TZ = "Europe/Berlin";

test("paths and code are no commands", () => {
  for (const text of ["/etc/hosts", "/var/log is full", "/index.html", "// comment", "/* c */", "/24 is enough", "a /mute", "`/mute`", ""]) {
    assert.equal(parseCommand(text), null, text);
  }
});

test("a mistyped command still counts as one", () => {
  for (const text of ["/Remind me", " \n/remind\nme ", "／remind me"]) assert.deepEqual(parseCommand(text), { name: "remind", rest: "me" });
  for (const text of ["/", "/ remind me", "/remind: me", "/remind. me", "/提醒 我", "/leave.", "/2fa 123456"]) assert.ok(parseCommand(text), text);
});

const now = Date.parse("2027-03-27T10:30:00+01:00"); // the Saturday before daylight saving time

test("reminders have a time before or after their note", () => {
  for (const [request, time, note = "call Bob"] of [
    ["me to call Bob in 20 minutes", "2027-03-27T10:50"],
    ["me in half an hour to call Bob", "2027-03-27T11:00"],
    ["call Bob in 1.5h", "2027-03-27T12:00"],
    ["me to call Bob Tomorrow.", "2027-03-28T09:00"],
    ["me to call Bob tomorrow at 3pm", "2027-03-28T15:00"],
    ["me to call Bob at 3 tomorrow", "2027-03-28T15:00"],
    ["me tomorrow to call Bob at 12am", "2027-03-28T00:00"],
    ["me to call Bob at 9am", "2027-03-28T09:00"],
    ["me to call Bob at 9", "2027-03-27T21:00"],
    ["me to call Bob at 16:45", "2027-03-27T16:45"],
    ["me to call Bob tonight at 11", "2027-03-27T23:00"],
    ["me on Saturday afternoon to call Bob", "2027-04-03T15:00"],
    ["me to call Bob on Fri at 3pm", "2027-04-02T15:00"],
    ["me to tell everyone how it ends at 3pm", "2027-03-27T15:00", "tell everyone how it ends"],
    ["me to look at this in 20 minutes", "2027-03-27T10:50", "look at this"],
    ["me to call Bob next week", "2027-03-29T09:00"],
    ["me to call Bob in two weeks", "2027-04-10T09:00"],
    ["me to call Bob on March 1st at noon", "2028-03-01T12:00"],
    ["me to call Bob 2027-12-24 08:00", "2027-12-24T08:00"],
    ['me "Friday at 5" tomorrow', "2027-03-28T09:00", "Friday at 5"],
  ]) {
    const parsed = parseReminder(request, now);
    assert.deepEqual([parsed.note, inputValueOf(parsed.due ?? 0)], [note, time], request);
  }
});

test("an unclear time is not guessed, and no word is lost", () => {
  const times = ["soon", "every Monday", "every day at 9am", "today at 8am", "at 25:00", "on February 30", "on 2020-01-01", "in 0 minutes", "morgen"];
  const partly = [
    "on 4/12", "on 12.4.", "on the 15th", "everyday", "daily", "on weekdays", "each Tuesday", "on Mondays", "next month", "this weekend", "Thurs", "tmrw",
    "the day after tomorrow", "on Monday and Friday", "in June", "on the 3rd of May",
  ];
  const notes = [
    "in 1 hour 30 minutes call Bob", "in an hour and a half call Bob", "at 2pm call Bob about the slides for Friday", "at 3pm EST call Bob",
    "tomorrow at five call Bob", "tomorrow after lunch call Bob", "call Bob at 5 in the office tomorrow",
  ];
  for (const note of [...times.map((time) => `call Bob ${time}`), ...partly.map((day) => `call Bob ${day} at 3pm`), ...notes]) {
    assert.deepEqual(parseReminder(`me ${note}`, now), { note });
  }
});
