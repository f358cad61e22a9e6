// A plot over time. The library uPlot is a classic script and makes the global name uPlot.
import {html} from './page.js';
import {useEffect, useRef} from '../lib/hooks.js';
import {language} from '../i18n/text.js';

const HEIGHT = 180;
const DAY_SECONDS = 86_400;
// A week has no ticks at half days, whose labels would lack the date.
const TICK_SECONDS = [60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 28_800, DAY_SECONDS, 2 * DAY_SECONDS, 3 * DAY_SECONDS];
const TICK_VALUES = Array.from({length: 12}, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();

function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

const LINES = ['--accent', '--info', '--warning', '--bad', '--good', '--faint', '--violet', '--pink'];

/** Returns the running totals of some series, so that each is drawn on top of the previous one. */
function stack(all) {
  return all.map((values, top) => values.map((value, i) => value === null ? null : all.slice(0, top + 1).reduce((sum, below) => sum + below[i], 0)));
}

/** Returns the indexes of the values between two gaps, which a line cannot show. */
function isolated(self, index) {
  const values = self.data[index];
  return [...values.keys()].filter((i) => values[i] !== null && (values[i - 1] ?? null) === null && (values[i + 1] ?? null) === null);
}

/**
 * `series` are {label, values}; `times` are in seconds; `show` makes a text of a value.
 * With `samples`, the values may be fractional or negative, and only seconds apart. With `stacked`, they add up.
 */
export function Plot({label, times, series, show, samples = false, fromZero = !samples, stacked = false}) {
  const place = useRef(null);
  const plot = useRef(null);
  const names = series.map((one) => one.label).join('\n');
  const values = series.map((one) => one.values);
  const data = [times, ...stacked ? stack(values) : values];
  useEffect(() => {
    const dark = matchMedia('(prefers-color-scheme: dark)');
    function draw() {
      plot.current?.destroy();
      const axis = {stroke: colour('--faint'), grid: {stroke: colour('--line'), width: 1}, ticks: {show: false}, font: '11px system-ui'};
      const clock = new Intl.DateTimeFormat(language, {hour: '2-digit', minute: '2-digit', ...samples && {second: '2-digit', hourCycle: 'h23'}});
      const day = new Intl.DateTimeFormat(language, {month: 'short', day: 'numeric'});
      const moment = new Intl.DateTimeFormat(language, {month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit'});
      plot.current = new uPlot({
        width: place.current.clientWidth,
        height: HEIGHT,
        cursor: {drag: {x: false, y: false}},
        padding: [8, 24, 0, 0],
        bands: stacked ? series.slice(1).map((_, i) => ({series: [i + 2, i + 1]})) : [],
        scales: {y: !fromZero ? {} : {range: (self, low, high) => [0, Math.max(high ?? 0, 1) * 1.1]}},
        axes: [
          {...axis, incrs: samples ? [1, 2, 5, 10, 30, ...TICK_SECONDS] : TICK_SECONDS, space: 64, size: 30, values: (self, at, index, space, step) => at.map((second) => (step < DAY_SECONDS ? clock : day).format(second * 1000))},
          {...axis, ...!samples && {incrs: TICK_VALUES}, size: (self, labels) => Math.max(56, ...(labels ?? []).map((label) => 14 + 7 * String(label).length)), values: (self, at) => at.map((value) => show(value))},
        ],
        series: [
          {label: '', value: (self, second) => second === null ? '' : moment.format(second * 1000)},
          ...series.map((one, i) => ({
            label: one.label,
            stroke: colour(LINES[i % LINES.length]),
            fill: stacked ? `${colour(LINES[i % LINES.length])}b0` : series.length === 1 && !samples ? `${colour(LINES[0])}18` : undefined,
            width: stacked ? 0 : 1.75,
            points: {show: false, filter: isolated, size: 4, fill: colour(LINES[i % LINES.length])},
            value: (self, value, index, at) => value === null || value === undefined ? '' : show(stacked && i > 0 ? value - self.data[i][at] : value),
          })),
        ],
      }, data, place.current);
    }
    draw();
    const size = new ResizeObserver(() => plot.current.setSize({width: place.current.clientWidth, height: HEIGHT}));
    size.observe(place.current);
    dark.addEventListener('change', draw);
    return () => {
      size.disconnect();
      dark.removeEventListener('change', draw);
      plot.current.destroy();
      plot.current = null;
    };
  }, [names]);
  useEffect(() => plot.current.setData(data), [series]);
  return html`<div class="plot" ref=${place} role="img" aria-label=${label}></div>`;
}
