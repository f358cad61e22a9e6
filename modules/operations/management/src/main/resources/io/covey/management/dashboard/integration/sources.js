// The Kafka sources of the cluster, and the partitions and dead letters of one.
import {html} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {naturally, number, t} from '../i18n/text.js';
import {Answered, Applied, Badge, Card, Failure, Said, Table, Title, address, useWork} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';
import {Facts} from '../common/controls.js';
import {AddSection, CERTIFICATE_INPUTS, EditSection} from './section-form.js';
import {DeadLetters} from './dead-letters.js';
import {STATES} from './sinks.js';
import {Rates} from './rates.js';

/**
 * @typedef {{name: string, deadLetters: number}} Removed
 * @typedef {{topic: string, partition: number, node: string | null, committed: number | null, end: number, lag: number}} Partition
 * @typedef {Removed & {state: string, problem: string, sql: string, topics: string[], group: string, lag: number | null,
 *     received: number, published: number, unmatched: number, skipped: Record<string, number>, dropped: number,
 *     lost: number, deadLettersFull: boolean, notConfiguredOn: string[], partitions: Partition[]}} Source
 */

const REFRESH_SECONDS = 5;

/** @type {import('./section-form.js').Input[]} */
const INPUTS = [
  {key: 'servers', label: t('sinks.servers'), required: true, example: 'kafka.example:9092'},
  {key: 'topics', label: t('sources.kafkaTopics'), example: 'commands', hint: t('sources.kafkaTopicsHint')},
  {key: 'sql', label: t('sinks.rule'), kind: 'area', example: 'SELECT payload.action AS action FROM "commands"'},
  {key: 'topic', label: t('sources.mqttTopic'), required: true, example: 'devices/${key}/commands'},
  {key: 'payload', label: t('common.payload'), hint: t('sources.payloadHint')},
  {key: 'qos', label: 'QoS', choices: ['1', '2', '0']},
  {key: 'retain', label: t('sources.retain'), kind: 'switch'},
  {key: 'expiry', label: t('sources.expiry'), example: '1h', hint: t('sources.expiryHint')},
  {key: 'tenant', label: t('tenants.tenant')},
  {key: 'group', label: t('sources.group'), example: 'covey-source-NAME'},
  {key: 'start', label: t('sources.start'), choices: ['earliest', 'latest']},
  {key: 'user-name', label: t('common.user')},
  {key: 'password', label: t('bridges.password'), kind: 'secret'},
  {key: 'tls', label: 'TLS', kind: 'switch'},
  ...CERTIFICATE_INPUTS,
];

/** @param {{source: Source}} properties */
function State({source}) {
  const [kind, text] = STATES[source.state] ?? ['', source.state];
  return html`<${Badge} kind=${kind}>${text}<//>
    ${source.problem && html`<div><${Said} text=${source.problem} /></div>`}
    ${source.deadLettersFull && html`<div>${t('sinks.deadLettersFull')}</div>`}
    ${source.dropped > 0 && html`<div>${t('sources.dropped', {n: source.dropped})}</div>`}
    ${source.lost > 0 && html`<div>${t('sources.lost', {n: source.lost})}</div>`}
    ${source.notConfiguredOn.length > 0 && html`<div>${t('sources.notConfiguredOn', {nodes: source.notConfiguredOn.join(', ')})}</div>`}`;
}

/** @type {[unknown, (source: Source) => unknown, string?][]} */
const COLUMNS = [
  [t('sinks.name'), (source) => html`<a href=${address('sources', {id: source.name})}><b>${source.name}</b></a>`],
  [t('common.state'), (source) => html`<${State} source=${source} />`],
  [t('sources.received'), (source) => number(source.received), 'number'],
  [t('sources.published'), (source) => number(source.published), 'number'],
  [t('sources.unmatched'), (source) => number(source.unmatched), 'number'],
  [t('sources.skipped'), (source) => number(Object.values(source.skipped).reduce((sum, count) => sum + count, 0)), 'number'],
  [t('sources.lag'), (source) => source.lag === null ? '–' : number(source.lag), 'number'],
  [t('common.deadLetters'), (source) => number(source.deadLetters), 'number'],
];

/** @type {[unknown, (removed: Removed) => unknown, string?][]} */
const REMOVED_COLUMNS = [
  [t('sinks.name'), (removed) => removed.name],
  [t('common.deadLetters'), (removed) => number(removed.deadLetters), 'number'],
];

/** @type {[unknown, (partition: Partition) => unknown, string?][]} */
const PARTITION_COLUMNS = [
  [t('common.topic'), (each) => each.topic],
  [t('sources.partition'), (each) => String(each.partition), 'number'],
  [t('common.node'), (each) => each.node ?? '–'],
  [t('sources.committed'), (each) => each.committed === null ? '–' : number(each.committed), 'number'],
  [t('sources.end'), (each) => number(each.end), 'number'],
  [t('sources.lag'), (each) => number(each.lag), 'number'],
];

/** @param {{mayChange: boolean}} properties */
function SourceList({mayChange}) {
  const found = useAnswer('sources', REFRESH_SECONDS);
  /** @param {{sources: Source[], removed: Removed[]}} response */
  const show = (response) => html`
    <${Table} label=${t('sources.title')} rows=${naturally(response.sources, (source) => source.name)} empty=${t('sources.none')} columns=${COLUMNS} />
    ${response.removed.length > 0 && html`<h2>${t('sources.removed')}</h2>
      <${Table} label=${t('sources.removed')} rows=${response.removed} columns=${REMOVED_COLUMNS} />`}`;
  return html`<${Title} text=${t('sources.title')}><${ExportCsv} path="sources" list="sources" />
      ${mayChange && html`<${AddSection} kind="sources" text=${t('sources.add')} inputs=${INPUTS} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${show}<//><//>
    ${found.answer && html`<${Rates} at=${found.at} isComplete=${found.answer.missing.nodes.length === 0}
      counters=${found.answer.sources.map((/** @type {Source} */ source) => [`${source.name}: ${t('sources.published')}`, source.published])} />`}`;
}

/** @param {{name: string, mayChange: boolean}} properties */
function SourceDetail({name, mayChange}) {
  const path = `sources/${encodeURIComponent(name)}`;
  const found = useAnswer(path, REFRESH_SECONDS);
  const work = useWork(async (/** @type {string} */ action) => {
    const result = await ask(`${path}/${action}`, {method: 'POST'});
    found.reload();
    return result;
  });
  const actions = mayChange && html`
    ${!found.answer?.paused
      && html`<button class="small" disabled=${work.busy} onClick=${() => work.run('pause')}>${t('sinks.pause')}</button>`}
    ${found.answer?.nodes.some((/** @type {{paused: boolean}} */ node) => node.paused)
      && html`<button class="small" disabled=${work.busy} onClick=${() => work.run('resume')}>${t('sinks.resume')}</button>`}
    <${EditSection} section=${`sources.${name}`} inputs=${INPUTS} done=${found.reload} removed=${() => location.assign(address('sources'))} />`;
  /** @param {Source} source */
  const show = (source) => {
    const {filtered, expired, tombstone, loop} = source.skipped;
    return html`
      <${Card} title=${name} actions=${actions}>
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        ${work.result && html`<${Applied} result=${work.result} title=${t('configuration.appliedAllNodes')}>${!work.result.stored && t('sinks.untilRestart')}<//>`}
        <${Table} label=${name} rows=${[source]} columns=${COLUMNS} />
        <${Facts} facts=${[[t('sources.group'), source.group], [t('sources.skipped'), t('sources.skippedDetail', {filtered, expired, tombstone, loop})]]} />
        <pre>${source.sql || source.topics.join('\n')}</pre><//>
      <${Rates} at=${found.at} isComplete=${found.answer.missing.nodes.length === 0}
        counters=${[[t('sources.received'), source.received], [t('sources.published'), source.published]]} />
      ${source.partitions.length > 0 && html`<${Card} title=${t('sources.partitions')}>
        <${Table} label=${t('sources.partitions')} rows=${source.partitions} columns=${PARTITION_COLUMNS} /><//>`}
      <${DeadLetters} path=${`${path}/dead-letters`} count=${source.deadLetters} mayChange=${mayChange} />`;
  };
  return html`<${Answered} from=${found}>${show}<//>`;
}

/** @param {{parameters: {id?: string}, mayChange: boolean}} properties */
export function Sources({parameters, mayChange}) {
  return parameters.id ? html`<${Title} text=${t('sources.title')} /><${SourceDetail} name=${parameters.id} mayChange=${mayChange} />`
    : html`<${SourceList} mayChange=${mayChange} />`;
}
