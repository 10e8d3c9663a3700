const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
const INTEGER = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const DATE_TIME = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'medium' });

export function bytes(size) {
  const unit = Math.max(0, UNITS.findLastIndex((_, i) => size >= 1024 ** i));
  const value = size / 1024 ** unit;
  return `${Number(value.toFixed(value >= 100 || unit === 0 ? 0 : 1))} ${UNITS[unit]}`;
}

/** Formats a size without rounding, so that parseBytes returns the same number. */
export function exactBytes(size) {
  const unit = Math.max(0, UNITS.findLastIndex((_, i) => size > 0 && size % 1024 ** i === 0));
  return `${size / 1024 ** unit} ${UNITS[unit]}`;
}

/**
 * Parses a size such as '10 GiB' or '1.5T' as the class Sizes does on servers, because the APIs take numbers. As in
 * Ceph, all units are powers of 1024. Only 0 needs none.
 */
export function parseBytes(text) {
  const [, number, prefix, suffix] = /^\s*(\d*\.?\d+)\s*(?:([KMGTP])I?)?(B?)\s*$/.exec(text.toUpperCase()) ?? [];
  const size = prefix ? Math.trunc(number * 1024 ** 'BKMGTP'.indexOf(prefix)) : Number(number);
  if ((!Number.isSafeInteger(size) && (prefix || suffix || !number)) || (size === 0 && number > 0)) {
    throw new Error(`"${text}" is not a size. Write a number and a unit, such as 10 GiB.`);
  }
  if (!prefix && !suffix && Number(number) !== 0) {
    throw new Error(`Add a unit to the size, such as ${number} GiB, or ${number} B for bytes.`);
  }
  return size;
}

export const rate = perSecond => `${bytes(perSecond)}/s`;
export const count = value => INTEGER.format(value);
export const percent = fraction => `${(100 * fraction).toFixed(1)}\u00a0%`;
export const operations = value => `${count(value)} op/s`;
export const milliseconds = value => `${Number(value.toFixed(value < 10 ? 1 : 0))} ms`;
export const plural = (value, noun, nouns = `${noun}s`) => `${count(value)} ${value === 1 ? noun : nouns}`;

/** Formats a Date, an ISO 8601 text or milliseconds since 1970 in the browser's time zone. */
export function dateTime(time) {
  const date = new Date(time);
  return date.getTime() > 0 ? DATE_TIME.format(date) : '';
}

export function duration(seconds) {
  const minutes = Math.round(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) {
    return `${Math.round(hours / 24)} days`;
  }
  return seconds < 60 ? `${Math.ceil(seconds)} s` : `${hours ? `${hours} h ` : ''}${minutes % 60} min`;
}
