import { el, svg } from './dom.js';
import { clock } from './format.js';

const WIDTH = 440;
const HEIGHT = 150;
const LEFT = 66;
const BOTTOM = 20;

/**
 * Returns a figure with a line chart of time series.
 *
 * @param times seconds since 1970
 * @param series objects with a name and a list of values
 * @param format converts a value to a text
 */
export function plot(title, times, series, format) {
  const legend = el('p', { class: 'legend' }, series.map((one, i) =>
    el('span', { class: `series-${i}` }, `${one.name} ${format(one.values.at(-1) ?? 0)}`)));
  const caption = el('figcaption', {}, el('h2', {}, title), legend);
  if (times.length < 2) {
    return el('figure', { class: 'card' }, caption, el('p', { class: 'note' }, 'The first values appear in a few seconds.'));
  }
  const top = ceiling(Math.max(...series.flatMap(one => one.values), 0));
  const x = time => LEFT + (WIDTH - LEFT) * (time - times[0]) / (times.at(-1) - times[0]);
  const y = value => 8 + (HEIGHT - BOTTOM - 8) * (1 - value / top);
  const grid = [0, top / 2, top].map(value => [
    svg('line', { class: 'grid', x1: LEFT, x2: WIDTH, y1: y(value), y2: y(value) }),
    svg('text', { x: LEFT - 6, y: y(value) + 4, 'text-anchor': 'end' }, format(value)),
  ]);
  const ends = [['start', times[0]], ['end', times.at(-1)]].map(([anchor, time]) =>
    svg('text', { x: x(time), y: HEIGHT - 2, 'text-anchor': anchor }, clock(time)));
  const lines = series.map((one, i) =>
    svg('polyline', { class: `series-${i}`, points: one.values.map((v, j) => `${x(times[j]).toFixed(1)},${y(v).toFixed(1)}`).join(' ') }));
  const label = `${title} from ${clock(times[0])} to ${clock(times.at(-1))}. Now: ${legend.textContent}`;
  return el('figure', { class: 'card' }, caption,
    svg('svg', { class: 'plot', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': label }, grid.flat(), ends, lines));
}

/** Returns the next round number above a value: 1, 2 or 5 times a power of ten or of 1024. At least 1. */
function ceiling(value) {
  const unit = value >= 1024 ? 1024 ** Math.floor(Math.log(value) / Math.log(1024)) : 1;
  const rest = Math.max(value / unit, 1);
  const power = 10 ** Math.floor(Math.log10(rest));
  return unit * power * [1, 2, 5, 10].find(step => step * power >= rest);
}
