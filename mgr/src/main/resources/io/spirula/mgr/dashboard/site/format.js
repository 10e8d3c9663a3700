const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];

export function bytes(count) {
  let unit = 0;
  let value = count;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value >= 100 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${UNITS[unit]}`;
}

export const rate = perSecond => `${bytes(perSecond)}/s`;
export const count = value => Math.round(value).toLocaleString('en');
export const operations = value => `${count(value)} op/s`;
export const milliseconds = value => `${value < 10 ? value.toFixed(1) : Math.round(value)} ms`;
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/** Formats a time in seconds since 1970 as hours and minutes. */
export const clock = seconds =>
  new Date(1000 * seconds).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });

export const dateTime = text => new Date(text).toLocaleString('sv');
