import uPlot from '../lib/uplot.js';
import { dateTime } from './format.js';
import { h, useLayoutEffect, useRef, useState, useWindowEvent } from './view.js';
import { card } from './widgets.js';

const HEIGHT = 160;
const BINARY_STEPS = Array.from({ length: 60 }, (_, i) => 2 ** i);
const DECIMAL_STEPS = Array.from({ length: 36 }, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));
const color = name => getComputedStyle(document.documentElement).getPropertyValue(name);

/**
 * Returns a card with a line chart. Its legend shows the latest values, or those under the pointer.
 *
 * @param options title; times in seconds since 1970; series: one or two [name, values]; format(value); binary for bytes
 */
export const chart = options => h(Chart, options);

function Chart({ title, times, series, format, binary }) {
  const box = useRef();
  const plot = useRef();
  const [pointed, setPointed] = useState(null);
  const data = [times, ...series.map(([, values]) => values)];
  useLayoutEffect(() => {
    const axis = {
      stroke: () => color('--bs-secondary-color'),
      grid: { stroke: () => color('--bs-border-color'), width: 1 },
      ticks: { show: false },
    };
    const clock = (_, ticks, index, space, step) => ticks.map(t => dateTime(1000 * t).slice(11, step < 60 ? 19 : 16));
    const size = () => ({ width: box.current.clientWidth, height: HEIGHT });
    plot.current = new uPlot({
      ...size(),
      padding: [8, 30, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: (_, min, max) => [Math.min(min, max - 30), max] },
        y: { range: (_, min, max) => [0, Math.max(2, 1.1 * max)] },
      },
      axes: [
        { ...axis, grid: { show: false }, size: 26, gap: 10, space: 90, values: clock },
        { ...axis, size: 76, incrs: binary ? BINARY_STEPS : DECIMAL_STEPS, values: (_, ticks) => ticks.map(format) },
      ],
      series: [{}, ...series.map((_, i) => ({
        stroke: () => color(`--series-${i}`), fill: () => `${color(`--series-${i}`)}18`,
        width: 2, points: { show: false },
      }))],
      hooks: { setCursor: [self => setPointed(self.cursor.idx)] },
    }, data, box.current);
    const resizing = new ResizeObserver(() => plot.current.setSize(size()));
    resizing.observe(box.current);
    return () => {
      resizing.disconnect();
      plot.current.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current.setData(data), [times]);
  useWindowEvent('themechange', () => plot.current.redraw());
  return card(title, h('div.chart', { ref: box, role: 'img', 'aria-label': `${title} over time` }),
    series.map(([name, values], i) =>
      h(`span.series.series-${i}`, {}, `${name} ${format(values.at(pointed ?? -1) ?? 0)}`)));
}
