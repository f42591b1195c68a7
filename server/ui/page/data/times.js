// Times as people read and write them, in the browser's time zone. A time is a Unix time.
import {secondsOf} from './units.js';

/** @param {number} number */
const twoDigits = (number) => String(number).padStart(2, '0');

/** @param {number} time  @returns {string} "2026-12-28 14:05:09" */
export function printTime(time) {
  const date = new Date(time * 1000);
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits);
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits);
  return `${day.join('-')} ${clock.join(':')}`;
}

const DAY_AND_CLOCK = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d)(:\d\d)?(?:\.\d+)? ?(Z|[-+]\d\d:\d\d)?$/;
const CLOCK = /^(\d\d?)(:\d\d(?::\d\d)?)$/;
const AGO = /^(\d{1,9}) *(?:([smhd])|(second|sec|minute|min|hour|day)s?) +ago$/;

/**
 * @param {string} typed as printTime() or RFC 3339 writes it, "14:05" or "10 minutes ago"
 * @param {number} now  @returns {number | null} null if the text is no time
 */
export function parseTime(typed, now) {
  const [, number, letter, word] = typed.trim().toLowerCase().match(AGO) ?? [];
  if (number) return now - Number(number) * secondsOf(letter ?? word[0]);
  const [, hour, rest] = typed.trim().match(CLOCK) ?? [];
  if (hour) return parseTime(`${printTime(now).split(' ')[0]} ${twoDigits(+hour)}${rest}`, now);
  const [, day, clock, seconds = ':00', zone = ''] = typed.trim().match(DAY_AND_CLOCK) ?? [];
  // The browser would take 30 February for a day in March.
  const isDay = new Date(`${day}T00:00Z`).toJSON()?.startsWith(day);
  const time = Date.parse(`${day}T${clock}${seconds}${zone}`) / 1000;
  return isDay && time >= 0 ? time : null;
}
