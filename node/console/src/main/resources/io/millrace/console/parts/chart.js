import { h } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { useSignal } from '../app/signal.js';
import { theme } from '../app/theme.js';
import { compact } from '../text/format.js';

/**
 * @typedef {object} ChartProps
 * @property {string} label for those who cannot see it
 * @property {number[]} x ascending; Unix seconds if `kind` is time
 * @property {{name: string, values: (number | null)[]}[]} series
 * @property {'time' | 'number' | 'bars'} [kind]
 * @property {string} [xName] in the legend, unless x is a time
 * @property {string[]} [names] of the bars, whose x are 0, 1, 2...
 * @property {boolean} [isUtc] shows times as UTC, not in the browser's zone
 * @property {(value: number) => string} [format]
 * @property {number} [height]
 * @property {boolean} [isRecent] its times are within the last hour, so that the axis needs no date
 */

export const MAX_SERIES = 8;

/** For uPlot: from which seconds between ticks on, a tick's text, and what is added when the year, the month or the day changes. */
const TIME_TICKS = [
  [365 * 86_400, '{YYYY}', null, null, null, null, null, null, 1],
  [28 * 86_400, '{YYYY}-{MM}', null, null, null, null, null, null, 1],
  [86_400, '{YYYY}-{MM}-{DD}', null, null, null, null, null, null, 1],
  [60, '{HH}:{mm}', '\n{YYYY}-{MM}-{DD}', null, '\n{YYYY}-{MM}-{DD}', null, null, null, 1],
  [1, '{HH}:{mm}:{ss}', '\n{YYYY}-{MM}-{DD}', null, '\n{YYYY}-{MM}-{DD}', null, null, null, 1],
  [0.001, '{mm}:{ss}.{fff}', null, null, null, null, null, null, 1],
];

/** @param {ChartProps} props */
export function Chart(props) {
  const { label, x, series, kind, xName, names, height = 180 } = props;
  const place = useRef(/** @type {HTMLDivElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  /** @type {uPlot.AlignedData} */
  const data = [x, ...series.map(({ values }) => values)];
  useEffect(() => {
    const element = /** @type {HTMLDivElement} */ (place.current);
    const made = new uPlot(optionsOf(props, element.clientWidth, height), data, element);
    const sizes = new ResizeObserver(() =>
      requestAnimationFrame(() => made.setSize({ width: element.clientWidth, height })),
    );
    sizes.observe(element);
    plot.current = made;
    return () => {
      sizes.disconnect();
      made.destroy();
    };
  }, [useSignal(theme), kind, xName, height, JSON.stringify([names, series.map(({ name }) => name)])]);
  useEffect(() => plot.current?.setData(data), data);
  return h('div', { class: 'chart', ref: place, role: 'img', 'aria-label': label });
}

/**
 * @param {ChartProps} props
 * @param {number} width
 * @param {number} height
 * @returns {uPlot.Options}
 */
function optionsOf({ series, kind = 'time', xName, names = [], isUtc, isRecent, format }, width, height) {
  const style = getComputedStyle(document.documentElement);
  /** @param {string} name */
  const token = (name) => style.getPropertyValue(name).trim();
  const axis = {
    stroke: token('--muted'),
    font: `11px ${token('--sans')}`,
    ticks: { show: false },
    grid: { stroke: token('--line'), width: 1 },
  };
  const isBars = kind === 'bars';
  /** @type {uPlot.Axis} */
  const namedAxis = {
    incrs: [1, 2, 5, 10, 20, 50, 100, 1000, 10_000],
    values: (_, ticks) => ticks.map((at) => names[at]?.slice(0, 14) ?? ''),
  };
  return {
    width,
    height,
    // The last tick may stand at the right end, with half of its text beyond it.
    padding: [10, isRecent ? 20 : 36, 0, 0],
    cursor: { y: false },
    ...(isUtc && { tzDate: (seconds) => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC') }),
    scales: {
      x: { time: kind === 'time', ...(isBars && { range: [-0.5, names.length - 0.5] }) },
      y: { range: (_, min, max) => [Math.min(0, min * 1.05), max > 0 ? max * 1.1 : min < 0 ? 0 : 1] },
    },
    axes: [
      {
        ...axis,
        size: 40,
        space: 80,
        grid: { show: false },
        ...(isBars && namedAxis),
        ...(kind === 'time' && { values: TIME_TICKS }),
        ...(isRecent && { values: '{HH}:{mm}', incrs: [60, 120, 300, 600, 1200, 1800], space: 44, size: 28 }),
      },
      { ...axis, size: 56, values: (_, ticks) => ticks.map((tick) => (format ?? compact)(tick)) },
    ],
    series: [
      isBars
        ? { label: xName, value: (_, at) => names[at] ?? '–' }
        : kind === 'time'
          ? { label: 'Time', value: '{YYYY}-{MM}-{DD} {HH}:{mm}:{ss}' }
          : { label: xName },
      ...series.map(({ name }, at) => {
        const color = token(`--series-${(at % MAX_SERIES) + 1}`);
        /** @type {uPlot.Series} */
        const line = {
          label: name,
          stroke: color,
          width: 1.5,
          points: { space: 40, size: 4, fill: color },
          fill: isBars ? `${color}b0` : series.length === 1 ? `${color}1c` : undefined,
          value: (_, value) => (value === null ? '–' : (format?.(value) ?? value.toLocaleString('en'))),
        };
        return isBars ? { ...line, width: 0, points: { show: false }, paths: bars(at, series.length) } : line;
      }),
    ],
  };
}

/**
 * The bars of one series, beside those of the others.
 * @param {number} at
 * @param {number} seriesCount
 */
function bars(at, seriesCount) {
  const width = 0.7 / seriesCount;
  /** @type {uPlot.Series.BarsPathBuilderFacet} */
  const x0 = { unit: 1, values: (plot) => Array.from(plot.data[0], (x) => x - 0.35 + at * width) };
  return uPlot.paths.bars?.({ disp: { x0, size: { unit: 1, values: () => [width] } } });
}

/** @param {{values: number[]}} props a line of the size of a word */
export function Sparkline({ values }) {
  const top = Math.max(...values, Number.MIN_VALUE);
  const points = values.map((value, at) => `${(at / Math.max(values.length - 1, 1)) * 80},${19 - (value / top) * 18}`);
  return h(
    'svg',
    { class: 'sparkline', viewBox: '0 0 80 20', 'aria-hidden': true },
    h('polyline', { points: points.join(' ') }),
  );
}
