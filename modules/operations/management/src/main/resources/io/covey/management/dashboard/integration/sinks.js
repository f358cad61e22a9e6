// The sinks of the cluster, the details and dead letters of one, and the rule tester.
import {html, useState} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {bytes, duration, naturally, number, t} from '../i18n/text.js';
import {Answered, Applied, Badge, Card, ClientLink, Dialog, Failure, Field, Notice, Said, Table, Time, Title, address, useWork} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';
import {Facts} from '../common/controls.js';
import {RemovalDialog, target} from '../common/removal.js';
import {useTenantsEnabled} from '../common/tenancy.js';
import {Payload} from '../messages/payload.js';
import {RuleTester} from './rule-tester.js';
import {AddSection, CERTIFICATE_INPUTS, EditSection} from './section-form.js';
import {Rates} from './rates.js';

/**
 * @typedef {{name: string, queued: number, bytes: number, lagSeconds: number, deadLetters: number}} Backlog
 * @typedef {{at: string, clientId: string, topic: string, payload: string, error: string}} RuleFailure
 * @typedef {Backlog & {type: string, state: string, problem: string, sql: string, topics: string[], matched: number,
 *     failed: number, delivered: number, filtered: number, rejected: number, dropped: number, warnings: string[],
 *      deadLettersFull: boolean, blocked: BlockedRow[], notConfiguredOn: string[], lastRuleFailure?: RuleFailure}} Sink
 * @typedef {{failedAt: string, reason: string, clientId?: string, topic?: string, kind?: string}} DeadLetter
 * @typedef {DeadLetter & {row: string}} BlockedRow
 */

const REFRESH_SECONDS = 5;
const DEAD_LETTERS_SHOWN = 20;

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

/** @type {[unknown, (letter: DeadLetter) => unknown][]} */
const DEAD_LETTER_COLUMNS = [
  [t('common.when'), (letter) => html`<${Time} at=${letter.failedAt} />`],
  [t('common.clientId'), (letter) => letter.clientId ? html`<${ClientLink} id=${letter.clientId} />` : '–'],
  [t('common.topic'), (letter) => letter.topic ? html`<${Said} text=${letter.topic} />` : '–'],
  [t('common.payload'), (letter) => letter.topic ? html`<${Payload} message=${letter} />` : '–'],
  [t('sinks.reason'), (letter) => html`<${Said} text=${letter.reason} />`],
];

/** @type {Record<string, unknown>} */
const KINDS = {message: t('sinks.kindMessage'), row: t('sinks.kindRow')};

/** @type {[unknown, (letter: DeadLetter) => unknown]} */
const KIND_COLUMN = [t('sinks.kind'), (letter) => KINDS[letter.kind ?? ''] ?? '–'];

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

/**
 * Repeats the request, because each one replays for only a few seconds.
 *
 * @param {string} path the dead letters of a sink
 * @returns {Promise<unknown>} a notice with the outcome
 */
async function replay(path) {
  let result = await ask(`${path}/replay`, {method: 'POST'});
  let {replayed, failed = 0, filtered = 0, expired = 0} = result;
  while (result.remaining > 0) {
    result = await ask(`${path}/replay?limit=${result.remaining}`, {method: 'POST'});
    replayed += result.replayed;
    failed += result.failed ?? 0;
    filtered += result.filtered ?? 0;
    expired += result.expired ?? 0;
  }
  const queued = replayed - failed - filtered;
  return html`<${Notice} live kind=${failed > 0 ? 'warning' : 'info'} title=${t('sinks.replayed', {n: queued})}>
    ${failed > 0 && html`<div>${t('sinks.replayedFailed', {n: failed})}</div>`}
    ${filtered > 0 && html`<div>${t('sinks.replayedFiltered', {n: filtered})}</div>`}
    ${expired > 0 && html`<div>${t('sinks.replayedExpired', {n: expired})}</div>`}
    ${queued > 0 && html`<div>${t('sinks.replayedPending')}</div>`}<//>`;
}

/** @param {{path: string, tenant?: string, close: () => void, done: () => void}} properties */
function PurgeLetters({path, tenant, close, done}) {
  return html`<${RemovalDialog} title=${t('sinks.purge')} targets=${[target('DELETE', path, {tenant})]} close=${close} done=${done}>
    <p>${tenant ? t('sinks.purgeTenantEffect', {tenant}) : t('sinks.purgeEffect')}</p><//>`;
}

/** @param {{path: string, close: () => void, done: () => void}} properties */
function PurgeTenantLetters(properties) {
  const [tenant, setTenant] = useState('');
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    setTenant(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('tenant'));
  }
  return tenant ? html`<${PurgeLetters} ...${properties} tenant=${tenant} />` : html`
    <${Dialog} title=${t('sinks.purgeTenant')} close=${properties.close}><form class="stack" onSubmit=${submit}>
      <${Field} label=${t('tenants.tenant')}><input name="tenant" required spellcheck=${false} /><//>
      <div class="actions"><button class="main">${t('removal.preview')}</button>
        <button type="button" onClick=${properties.close}>${t('common.cancel')}</button></div></form><//>`;
}

/** @param {{path: string, count: number, mayChange: boolean}} properties */
export function DeadLetters({path, count, mayChange}) {
  const found = useAnswer(`${path}?limit=${DEAD_LETTERS_SHOWN}`, REFRESH_SECONDS);
  const work = useWork(() => replay(path).finally(found.reload));
  const [Purge, setPurge] = useState(null);
  // The dead letters of a source are Kafka records, which have no tenant.
  const hasTenants = useTenantsEnabled() && !path.startsWith('sources/');
  /** @param {typeof PurgeLetters} dialog */
  function open(dialog) {
    work.clear();
    setPurge(() => dialog);
  }
  const actions = mayChange && count > 0 && html`
    <button class="small" disabled=${work.busy} onClick=${() => work.run()}>${t('sinks.replay')}</button>
    <button class="small danger" disabled=${work.busy} onClick=${() => open(PurgeLetters)}>${t('sinks.purge')}</button>
    ${hasTenants && html`<button class="small danger" disabled=${work.busy} onClick=${() => open(PurgeTenantLetters)}>${t('sinks.purgeTenant')}</button>`}`;
  /** @param {{deadLetters: DeadLetter[]}} response */
  const show = (response) => html`<${Table} label=${t('common.deadLetters')} rows=${response.deadLetters}
    empty=${t('sinks.noDeadLetters')} columns=${[...DEAD_LETTER_COLUMNS, KIND_COLUMN]} />
    ${count > response.deadLetters.length && response.deadLetters.length > 0
      && html`<p class="faint">${t('common.more', {n: count - response.deadLetters.length})}</p>`}`;
  return html`<${Card} title=${t('common.deadLetters')} actions=${actions}>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result}
    ${Purge && html`<${Purge} path=${path} close=${() => setPurge(null)} done=${found.reload} />`}
    <${Answered} from=${found}>${show}<//><//>`;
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
