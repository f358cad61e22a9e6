// The selected topic of the tree: its recent messages, a plot of a number in them, and actions on its branch.
import {html, useEffect, useRef, useState} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, ClientLink, Dialog, Notice, Said, Time, address} from '../common/parts.js';
import {Choice, CopyButton, Facts, TopicName} from '../common/controls.js';
import {numbers, readable} from './payload-format.js';
import {Plot} from '../common/plot.js';
import {PublishForm} from './publish.js';
import {DeleteRetained, isReserved} from './retained.js';
import {TopicPayload} from './topic-payload.js';
import {time} from '../clients/trace.js';
import {MessageProperties} from './properties.js';
import {Payload, isHidden} from './payload.js';

/**
 * @typedef {{payload: string, encoding: string, bytes: number, qos: number, publishedAt: string, truncated?: boolean,
 *     clientId?: string, clusterMillis?: number, sparkplug?: any, properties?: object}} Value
 */

const LIVE_SECONDS = 1;
const RETAINED_SECONDS = 15;
const RETAINED_BYTES = 65_536;
const POINTS_MAX = 1000;
const DIGITS = 3;
const RECENT_MAX = 20;

/** @param {{values: Value[]}} properties the latest values, which are added to the plot */
function NumberPlot({values}) {
  const [points, setPoints] = useState(/** @type {{key: number, seconds: number, numbers: Map<string, number>}[]} */ ([]));
  const [chosen, choose] = useState(/** @type {string | null} */ (null));
  useEffect(() => {
    const added = values.filter((value) => value.encoding === 'text').map((value) => (
      {key: value.clusterMillis ?? 0, seconds: Date.parse(value.publishedAt) / 1000, numbers: numbers(value.payload)}));
    const last = points.at(-1)?.key ?? -Infinity;
    if (added.some(({key}) => key > last)) {
      setPoints([...points, ...added.filter(({key}) => key > last)].slice(-POINTS_MAX));
    }
  }, [values]);
  /** @type {string[]} */
  const fields = [...new Set([...points.at(-1)?.numbers.keys() ?? [], ...chosen === null ? [] : [chosen]])];
  if (fields.length === 0 || points.length < 2) {
    return null;
  }
  const field = chosen ?? fields[0];
  const label = field || t('configuration.value');
  return html`${fields.length > 1 && html`<${Choice} label=${t('topics.plotField')} value=${field} set=${choose} options=${fields.map((each) => [each, each])} />`}
    <${Plot} label=${label} samples times=${points.map((/** @type {{seconds: number}} */ point) => point.seconds)}
      series=${[{label, values: points.map((/** @type {{numbers: Map<string, number>}} */ point) => point.numbers.get(field) ?? null)}]}
      show=${(/** @type {number} */ value) => number(value, DIGITS)} />`;
}

/** @param {{value: Value, retained?: Value}} properties */
function Origin({value, retained}) {
  return html`<${Facts} facts=${[
    [t('common.published'), html`<${Time} at=${value.publishedAt} /> · QoS ${value.qos} · ${bytes(value.bytes)}`],
    [t('topics.publisher'), value.clientId === '' ? 'REST API' : !['$SYS', '$retained'].includes(value.clientId ?? '') && value.clientId && html`<${ClientLink} id=${value.clientId} />`],
    [t('retained.retainedMessage'), retained && html`<${Badge} kind="info">${t('messages.retained')}<//> <${Time} at=${retained.publishedAt} />`],
  ]} />`;
}

/** @param {{values: Value[], retained?: Value}} properties at least one of them has a message */
function Messages({values, retained}) {
  // A selected message stays on screen after it has left the list.
  const [pinned, pin] = useState(/** @type {{key: string, value: Value, previous?: Value} | null} */ (null));
  const entries = values.map((value, i) => ({
    key: `${value.clusterMillis}/${i - values.findIndex((each) => each.clusterMillis === value.clusterMillis)}`, value, previous: values[i - 1],
  })).reverse();
  const {key, value, previous} = pinned ?? entries[0] ?? {value: retained};
  return html`<${Origin} value=${value} retained=${retained} />
    <${MessageProperties} properties=${value.properties} />
    ${isHidden(value) ? html`<p><${Payload} message=${value} /></p>` : html`<${TopicPayload} value=${value} previous=${previous} />`}
    <${NumberPlot} values=${values.map(readable)} />
    ${(values.length > 1 || pinned) && html`<div class="card-head"><h3>${t('topics.recent')}</h3>
        ${pinned && html`<button class="small" onClick=${() => pin(null)}>${t('topics.showLatest')}</button>`}</div>
      <ol class="recent">${entries.map((entry) => html`<li key=${entry.key}>
        <button class="quiet" aria-pressed=${entry.key === key} onClick=${() => pin(entry)}>
          <span class="faint small">${time.format(Date.parse(entry.value.publishedAt))}</span>
          <code><${Said} text=${readable(entry.value).payload} /></code></button></li>`)}</ol>`}`;
}

/** @param {{topic: string, changed: () => void}} properties */
function BranchActions({topic, changed}) {
  const filter = `${topic}/#`;
  const stored = useAnswer(withQuery('retained', {filter, limit: 1, payloadBytes: 0}), RETAINED_SECONDS);
  const [dialog, open] = useState('');
  function done() {
    stored.reload();
    changed();
  }
  return html`<button class="small" onClick=${() => open('publish')}>${t('common.publish')}</button>
    ${stored.answer?.messages.length > 0 && html`<button class="small danger" onClick=${() => open('delete')}>${t('retained.deleteRetainedMessages')}</button>`}
    ${dialog === 'delete' && html`<${DeleteRetained} selection=${{filter}} close=${() => open('')} done=${done} />`}
    ${dialog === 'publish' && html`<${Dialog} title=${t('common.publish')} close=${() => open('')}><${PublishForm} topic=${topic} done=${done} /><//>`}`;
}

/** @param {{topic: string, mayChange: boolean, changed: () => void}} properties */
export function TopicValue({topic, mayChange, changed}) {
  const live = useAnswer(withQuery('topics/values', {topic, limit: RECENT_MAX}), LIVE_SECONDS);
  const stored = useAnswer(withQuery('retained', {filter: topic, limit: 1, payloadBytes: RETAINED_BYTES}), RETAINED_SECONDS);
  const panel = useRef(null);
  useEffect(() => {
    panel.current.scrollIntoView({block: 'nearest'}); // on a phone, it is above the tree
  }, []);
  const message = stored.answer?.messages[0];
  const retained = message && {...message, truncated: message.bytes > RETAINED_BYTES};
  /** @param {{values: Value[]}} response */
  const show = ({values}) => values.length > 0 || retained ? html`<${Messages} values=${values} retained=${retained} />`
    : html`<p class="empty">${t('topics.noValue')}</p>`;
  function reload() {
    stored.reload();
    changed();
  }
  return html`<div class="selection" ref=${panel}><${Card} title=${html`<${TopicName} topic=${topic} />`}>
    ${live.answer?.retainedDeleted && html`<${Notice} kind="warning" title=${t('topics.retainedDeleted')} />`}
    <${Answered} from=${live}>${show}<//>
    <div class="actions">
      <${CopyButton} label=${t('topics.copyTopic')} text=${topic} />
      ${mayChange && !isReserved(topic) && html`<${BranchActions} topic=${topic} changed=${reload} />`}
      <a href=${address('receivers', {topic})}>${t('frame.subscribers')}</a>
      ${retained && html`<a href=${address('retained', {filter: topic})}>${t('retained.retainedMessage')}</a>`}
    </div><//></div>`;
}
