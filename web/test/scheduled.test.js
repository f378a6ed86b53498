import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { inputValueOf, presetsAt, zoneNameAt } from "../static/js/scheduled/times.js";

process.env.TZ = "Europe/Berlin";

test("presets keep their local time across a change of daylight saving time", () => {
  const { hour, tomorrow, monday } = presetsAt(Date.parse("2027-03-27T21:30:00+01:00")); // a Saturday
  assert.deepEqual([hour, tomorrow, monday].map(inputValueOf), ["2027-03-27T22:30", "2027-03-28T09:00", "2027-03-29T09:00"]);
  assert.equal(tomorrow, Date.parse("2027-03-28T09:00:00+02:00"));
  assert.equal(zoneNameAt(tomorrow), "Central European Summer Time");
});

test("on a Monday, the preset is the next Monday", () => {
  assert.equal(inputValueOf(presetsAt(Date.parse("2027-03-29T07:00:00+02:00")).monday), "2027-04-05T09:00");
});
