// The sinks of the cluster, the details and dead letters of one, and the rule tester.
import {html} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {bytes, duration, naturally, number, t} from '../i18n/text.js';
import {Answered, Applied, Badge, Card, ClientLink, Failure, Said, Table, Time, Title, address, useWork} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';
import {Facts} from '../common/controls.js';
import {DEAD_LETTER_COLUMNS, DeadLetters} from './dead-letters.js';
import {RuleTester} from './rule-tester.js';
import {AddSection, CERTIFICATE_INPUTS, EditSection} from './section-form.js';
import {Rates} from './rates.js';

/**
 * @typedef {{name: string, queued: number, bytes: number, lagSeconds: number, deadLetters: number}} Backlog
 * @typedef {{at: string, clientId: string, topic: string, payload: string, error: string}} RuleFailure
 * @typedef {Backlog & {type: string, state: string, problem: string, sql: string, topics: string[], matched: number,
 *     failed: number, delivered: number, filtered: number, rejected: number, dropped: number, warnings: string[],
 *      deadLettersFull: boolean, blocked: BlockedRow[], notConfiguredOn: string[], lastRuleFailure?: RuleFailure}} Sink
 * @typedef {import('./dead-letters.js').DeadLetter & {row: string}} BlockedRow
 */

const REFRESH_SECONDS = 5;

/** @type {Record<string, unknown[]>} the badge kind and the text of each state */
export const STATES = {
  connecting: ['info', t('sinks.connecting')],
  running: ['good', t('sinks.running')],
  retrying: ['warning', t('sinks.retrying')],
  waiting: ['warning', t('sources.waiting')],
  stopped: ['warning', t('sources.stopped')],
  paused: ['info', t('sinks.paused')],
  partly_paused: ['warning', t('sinks.partlyPaused')],
  full: ['bad', t('sinks.full')],
  disabled: ['', t('sinks.disabled')],
};

/** @type {import('./section-form.js').Input[]} */
const INPUTS = [
  {key: 'type', label: t('bans.type'), choices: ['http', 'sql', 'kafka', 'republish', 'plugin']},
  {key: 'plugin', label: t('plugins.plugin'), types: ['plugin'], required: true, example: 'journal/file', hint: t('sinks.pluginHint')},
  {key: 'topics', label: t('bridges.topics'), example: 'sensors/#', hint: t('sinks.topicsHint')},
  {key: 'sql', label: t('sinks.rule'), kind: 'area', example: 'SELECT clientid, payload.temp AS temp FROM "sensors/#"'},
  {key: 'url', label: 'URL', types: ['http', 'sql'], required: true, hint: t('sinks.urlHint')},
  {key: 'statement', label: t('sinks.statement'), kind: 'area', types: ['sql'], required: true,
    example: 'INSERT INTO readings (device, temp) VALUES (${clientid}, ${temp})'},
  {key: 'servers', label: t('sinks.servers'), types: ['kafka'], required: true, example: 'kafka.example:9092'},
  {key: 'topic', label: t('sinks.targetTopic'), types: ['kafka', 'republish'], required: true},
  {key: 'user-name', label: t('common.user'), types: ['http', 'sql', 'kafka']},
  {key: 'password', label: t('bridges.password'), kind: 'secret', types: ['http', 'sql', 'kafka']},
  {key: 'tls', label: 'TLS', kind: 'switch', types: ['kafka']},
  {key: 'authorization', label: t('sinks.authorization'), kind: 'secret', types: ['http'], example: 'Bearer TOKEN'},
  {key: 'headers', label: t('sinks.headers'), kind: 'lines', types: ['http'], example: 'X-Site: north'},
  {key: 'options', label: t('sinks.options'), kind: 'options', types: ['plugin'], hint: t('sinks.optionsHint')},
  ...CERTIFICATE_INPUTS.map((input) => ({...input, types: ['http', 'kafka']})),
];

/** @param {{sink: Sink}} properties */
function State({sink}) {
  const [kind, text] = STATES[sink.state] ?? ['', sink.state];
  return html`<${Badge} kind=${kind}>${text}<//>
    ${sink.problem && html`<div><${Said} text=${sink.problem} /></div>`}
    ${sink.warnings.map((warning) => html`<div><${Said} text=${warning} /></div>`)}
    ${sink.deadLettersFull && html`<div>${t('sinks.deadLettersFull')}</div>`}
    ${sink.rejected + sink.dropped > 0 && html`<div class="faint small">${t('sinks.notQueued', {rejected: sink.rejected, dropped: sink.dropped})}</div>`}
    ${sink.notConfiguredOn.length > 0 && html`<div>${t('sinks.notConfiguredOn', {nodes: sink.notConfiguredOn.join(', ')})}</div>`}`;
}

/** @type {[unknown, (sink: Sink) => unknown, string?][]} */
const COLUMNS = [
  [t('sinks.name'), (sink) => html`<a href=${address('sinks', {id: sink.name})}><b>${sink.name}</b></a>
    <div class="faint small">${sink.type}</div>`],
  [t('common.state'), (sink) => html`<${State} sink=${sink} />`],
  [t('sinks.matched'), (sink) => number(sink.matched), 'number'],
  [t('sinks.filtered'), (sink) => number(sink.filtered), 'number'],
  [t('sinks.failed'), (sink) => number(sink.failed), 'number'],
  [t('sinks.delivered'), (sink) => number(sink.delivered), 'number'],
  [t('common.queue'), (sink) => number(sink.queued), 'number'],
  [t('sinks.lag'), (sink) => sink.queued > 0 ? duration(Math.round(sink.lagSeconds)) : '–', 'number'],
  [t('common.deadLetters'), (sink) => number(sink.deadLetters), 'number'],
];

/** @type {[unknown, (backlog: Backlog) => unknown, string?][]} */
const REMOVED_COLUMNS = [
  [t('sinks.name'), (backlog) => backlog.name],
  [t('common.queue'), (backlog) => number(backlog.queued), 'number'],
  [t('common.deadLetters'), (backlog) => number(backlog.deadLetters), 'number'],
  [t('sinks.size'), (backlog) => bytes(backlog.bytes), 'number'],
];

/** @param {{mayChange: boolean}} properties */
function SinkList({mayChange}) {
  const found = useAnswer('sinks', REFRESH_SECONDS);
  /** @param {{sinks: Sink[], removed: Backlog[]}} response */
  const show = (response) => html`
    <${Table} label=${t('sinks.title')} rows=${naturally(response.sinks, (sink) => sink.name)} empty=${t('sinks.none')} columns=${COLUMNS} />
    ${response.removed.length > 0 && html`<h2>${t('sinks.removed')}</h2>
      <${Table} label=${t('sinks.removed')} rows=${response.removed} columns=${REMOVED_COLUMNS} />`}`;
  return html`<${Title} text=${t('sinks.title')}><${ExportCsv} path="sinks" list="sinks" />
      ${mayChange && html`<${AddSection} kind="sinks" text=${t('sinks.add')} inputs=${INPUTS} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${show}<//><//>
    ${found.answer && html`<${Rates} at=${found.at} isComplete=${found.answer.missing.nodes.length === 0}
      counters=${found.answer.sinks.map((/** @type {Sink} */ sink) => [`${sink.name}: ${t('sinks.delivered')}`, sink.delivered])} />`}`;
}

/** @param {{path: string, rows: BlockedRow[], mayChange: boolean, done: () => void}} properties */
function BlockedRows({path, rows, mayChange, done}) {
  const work = useWork((/** @type {string} */ row) => ask(`${path}/skip?row=${row}`, {method: 'POST'}).finally(done));
  /** @param {BlockedRow} blocked */
  const skip = (blocked) => html`<button class="small" disabled=${work.busy} onClick=${() => work.run(blocked.row)}>${t('sinks.skip')}</button>`;
  return html`<${Card} title=${t('sinks.blocked')}>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    <${Table} label=${t('sinks.blocked')} rows=${rows} columns=${[...DEAD_LETTER_COLUMNS, ...mayChange ? [[t('sinks.action'), skip]] : []]} /><//>`;
}

/** @param {{failure: RuleFailure}} properties */
function LastFailure({failure}) {
  return html`<${Card} title=${t('sinks.lastFailure')}>
    <p><${Time} at=${failure.at} /> · <${ClientLink} id=${failure.clientId} /> · <${Said} text=${failure.topic} /></p>
    <pre><${Said} whole text=${failure.payload} /></pre>
    <p><${Said} whole text=${failure.error} /></p><//>`;
}

/** @param {{sink: string}} properties */
function SinkPlugin({sink}) {
  const found = useAnswer('configuration', REFRESH_SECONDS);
  /** @param {{settings: import('./section-form.js').Setting[]}} response */
  const show = ({settings}) => html`<${Facts}
    facts=${[[t('plugins.plugin'), settings.find(({key}) => key === `sinks.${sink}.plugin`)?.value]]} />`;
  return html`<${Answered} from=${found}>${show}<//>`;
}

/** @param {{name: string, mayChange: boolean}} properties */
function SinkDetail({name, mayChange}) {
  const path = `sinks/${encodeURIComponent(name)}`;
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
    <${EditSection} section=${`sinks.${name}`} inputs=${INPUTS} done=${found.reload} removed=${() => location.assign(address('sinks'))} />`;
  /** @param {Sink} sink */
  const show = (sink) => html`
    <${Card} title=${name} actions=${actions}>
      ${work.failure && html`<${Failure} failure=${work.failure} />`}
      ${work.result && html`<${Applied} result=${work.result} title=${t('configuration.appliedAllNodes')}>${!work.result.stored && t('sinks.untilRestart')}<//>`}
      <${Table} label=${name} rows=${[sink]} columns=${COLUMNS} />
      ${sink.type === 'plugin' && html`<${SinkPlugin} sink=${name} />`}
      <pre>${sink.sql || sink.topics.join('\n')}</pre><//>
    <${Rates} at=${found.at} isComplete=${found.answer.missing.nodes.length === 0}
      counters=${[[t('sinks.matched'), sink.matched], [t('sinks.delivered'), sink.delivered], [t('sinks.failed'), sink.failed]]} />
    ${sink.blocked.length > 0 && html`<${BlockedRows} path=${path} rows=${sink.blocked} mayChange=${mayChange} done=${found.reload} />`}
    ${sink.lastRuleFailure && html`<${LastFailure} failure=${sink.lastRuleFailure} />`}
    <${DeadLetters} path=${`${path}/dead-letters`} count=${sink.deadLetters} mayChange=${mayChange} />
    ${mayChange && sink.sql && html`<${RuleTester} sql=${sink.sql} message=${sink.lastRuleFailure ?? undefined} />`}`;
  return html`<${Answered} from=${found}>${show}<//>`;
}

/** @param {{parameters: {id?: string}, mayChange: boolean}} properties */
export function Sinks({parameters, mayChange}) {
  return parameters.id ? html`<${Title} text=${t('sinks.title')} /><${SinkDetail} name=${parameters.id} mayChange=${mayChange} />`
    : html`<${SinkList} mayChange=${mayChange} />${mayChange && html`<${RuleTester} />`}`;
}
