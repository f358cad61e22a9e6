// The points of the plots, from the load history that the nodes store.
import {useMemo} from '../lib/hooks.js';
import {useAnswer} from '../common/api.js';

const REFRESH_SECONDS_MIN = 10;
const REFRESH_SECONDS_MAX = 60;
const FITTED_MINUTES_MAX = 15;
const FITTED_SECONDS_MIN = 60;

/** Drops the time before the first value, so that the plots of a new cluster fill their width. */
function fitted({times, nodes}, step) {
  const first = times.findIndex((_, i) => [...nodes.values()].some((series) => series.connections[i] !== null));
  const start = Math.max(0, Math.min(first, times.length - Math.ceil(FITTED_SECONDS_MIN / step)));
  const cut = (series) => Object.fromEntries(Object.entries(series).map(([name, values]) => [name, values.slice(start)]));
  return {times: times.slice(start), nodes: new Map([...nodes].map(([node, series]) => [node, cut(series)]))};
}

/** Places the series of all nodes on one time axis. Null marks a gap. */
export function aligned(answer, minutes) {
  const step = answer.secondsPerPoint;
  const end = new Date(answer.endsAt).getTime() / 1000;
  const length = Math.round(minutes * 60 / step);
  const nodes = new Map();
  for (const node of answer.nodes) {
    const late = Math.round((end - new Date(node.endsAt).getTime() / 1000) / step);
    nodes.set(node.node, Object.fromEntries(Object.entries(node.series).map(([name, values]) =>
      [name, Array.from({length}, (_, i) => values[i - length + late + values.length] ?? null)])));
  }
  const whole = {times: Array.from({length}, (_, i) => end - (length - 1 - i) * step), nodes};
  return minutes > FITTED_MINUTES_MAX ? whole : fitted(whole, step);
}

/** Polls the history of the last minutes, less often for a longer period. */
export function useHistory(minutes) {
  const request = useAnswer(`history?minutes=${minutes}`, Math.min(REFRESH_SECONDS_MAX, Math.max(REFRESH_SECONDS_MIN, minutes / 3)));
  const history = useMemo(() => request.answer && aligned(request.answer, minutes), [request.answer]);
  return {...request, history};
}
