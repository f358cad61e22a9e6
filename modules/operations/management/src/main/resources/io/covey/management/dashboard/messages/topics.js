// The topic tree: what is being published, merged with the retained messages. Each open level polls for itself.
import {html, useEffect, useState} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {clock, naturally, number, t} from '../i18n/text.js';
import {Badge, Card, Failure, Field, Missing, Notice, Said, Title, address} from '../common/parts.js';
import {Tabs, TopicName} from '../common/controls.js';
import {Search} from '../common/search.js';
import {TopicValue} from './topic-value.js';
import {isHidden} from './payload.js';

/**
 * @typedef {{payload: string, encoding: string, bytes: number}} Preview
 * @typedef {{name: string, below: number, messages: number, messagesPerSecond: number, last?: Preview}} Live
 * @typedef {{name: string, below: number, message?: Preview}} Stored
 * @typedef {{name: string, live?: Live, stored?: Stored}} Branch
 * @typedef {{selected?: string, open: Set<string>, toggle: (topic: string) => void, revision: number}} View
 */

const LIVE_SECONDS = 2;
const RETAINED_SECONDS = 15;
const PAGE = 100;
const PREVIEW_BYTES = 80;

/** @type {[string, unknown][]} */
export const TOPIC_TABS = [['topics', t('topics.tree')], ['traffic', t('traffic.title')]];

/**
 * Merges the two listings of a level, up to the first name that either has left out.
 *
 * @param {{topics: Live[], next: string | null} | null} live
 * @param {{topics: Stored[], next: string | null} | null} stored
 * @returns {{branches: Branch[], next: string | undefined}}
 */
function merge(live, stored) {
  /** @type {Map<string, Branch>} */
  const byName = new Map();
  live?.topics.forEach((each) => byName.set(each.name, {name: each.name, live: each}));
  stored?.topics.forEach((each) => byName.set(each.name, {...byName.get(each.name), name: each.name, stored: each}));
  const [next] = [live?.next, stored?.next].filter((name) => typeof name === 'string').sort();
  const branches = [...byName.values()].filter(({name}) => next === undefined || name < next);
  return {branches: naturally(branches, ({name}) => name), next};
}

/**
 * Polls retained messages, and reads them immediately after a change on this page.
 *
 * @param {string} path
 * @param {View} view
 */
function useRetained(path, view) {
  const stored = useAnswer(path, RETAINED_SECONDS);
  useEffect(() => {
    stored.reload();
  }, [view.revision]);
  return stored;
}

/** @param {{branch: Branch}} properties */
function Counts({branch: {live, stored}}) {
  return html`<span class="counts">${[
    live?.below && t('topics.topics', {n: live.below}),
    stored?.below && t('topics.retained', {n: stored.below}),
    live && t('topics.messages', {n: live.messages}),
    live && live.messagesPerSecond >= 0.05 && t('topics.rate', {rate: number(live.messagesPerSecond)}),
  ].filter(Boolean).join(' · ')}</span>`;
}

/** @param {{prefix: string, branch: Branch, view: View}} properties */
function Row({prefix, branch, view}) {
  const topic = prefix + branch.name;
  const value = branch.live?.last ?? branch.stored?.message;
  const hasChildren = Boolean(branch.live?.below || branch.stored?.below);
  const open = hasChildren && view.open.has(topic);
  const name = branch.name.includes('/') ? html`<${TopicName} topic=${topic} />` : html`<${Said} text=${branch.name} max=${60} />`;
  return html`<li><div class=${topic === view.selected ? 'branch selected' : 'branch'}>
      ${hasChildren ? html`<button class="quiet twisty" aria-expanded=${open} aria-label=${t('topics.levelsBelow', {topic})}
        onClick=${() => view.toggle(topic)}>${open ? '▾' : '▸'}</button>` : html`<span class="twisty"></span>`}
      ${topic ? html`<a class="name" href=${address('topics', {topic})}>${name}</a>`
        : html`<span class="name" onClick=${() => view.toggle(topic)}>${name}</span>`}
      <code class="preview">${value && !isHidden(value) && html`<${Said} text=${value.encoding === 'base64' ? `Base64: ${value.payload}` : value.payload} max=${200} />`}</code>
      ${branch.stored?.message && html`<${Badge} kind="info">${t('messages.retained')}<//>`}
      <${Counts} branch=${branch} /></div>
    ${open && html`<${Level} prefix=${`${topic}/`} view=${view} />`}</li>`;
}

/** @param {{response: {since: string, skipped: number}}} properties */
function Coverage({response}) {
  return html`<p class="faint small">${t('topics.since', {time: clock(response.since)})}</p>
    ${response.skipped > 0 && html`<${Notice} kind="warning" title=${t('topics.full', {n: response.skipped})} />`}`;
}

/**
 * @param {{prefix: string, view: View}} properties
 * @returns {object}
 */
function Level({prefix, view}) {
  const [start, setStart] = useState({from: '', selected: /** @type {string | undefined} */ (undefined)});
  const query = {prefix, from: start.from, limit: PAGE};
  const live = useAnswer(withQuery('topics', query), LIVE_SECONDS);
  const stored = useRetained(withQuery('retained/tree', query), view);
  const {branches, next} = merge(live.answer, stored.answer);
  /** @param {string} from */
  const go = (from) => setStart({from, selected: view.selected});
  // Turn to the page of a newly selected topic.
  const wanted = view.selected?.startsWith(prefix) ? view.selected.slice(prefix.length).split('/')[0] : undefined;
  if (wanted !== undefined && start.selected !== view.selected && live.answer && stored.answer) {
    go(wanted < start.from || next !== undefined && wanted >= next ? wanted : start.from);
  }
  const failed = [live, stored].find((each) => each.failure);
  return html`
    ${failed && html`<${Failure} failure=${failed.failure} again=${failed.reload} />`}
    ${prefix === '' && html`<${Missing} missing=${{nodes: live.answer?.missing.nodes ?? [], partitions: stored.answer?.missing.partitions ?? 0}} />`}
    ${!live.answer && !stored.answer && !failed && html`<p class="waiting" role="status">${t('common.loading')}</p>`}
    <ul class="tree">
      ${start.from && html`<li><button class="small" onClick=${() => go('')}>${t('topics.firstPage')}</button></li>`}
      ${branches.map((branch) => html`<${Row} key=${branch.name} prefix=${prefix} branch=${branch} view=${view} />`)}
      ${next !== undefined && html`<li><button class="small" onClick=${() => go(next)}>${t('topics.nextPage')}</button></li>`}
    </ul>
    ${live.answer && stored.answer && branches.every(({name}) => prefix + name === '$SYS') && html`<p class="empty">${t('topics.none')}</p>`}
    ${prefix === '' && live.answer && html`<${Coverage} response=${live.answer} />`}`;
}

/** @param {{contains: string, view: View}} properties */
function Matches({contains, view}) {
  const live = useAnswer(withQuery('topics/search', {contains, limit: PAGE}), LIVE_SECONDS);
  // In this order, the partitions apply the filter themselves. The filter # does not match topics that start with $.
  const filter = `${contains.match(/^\$[^/+#]*\//)?.[0] ?? ''}#`;
  const stored = useRetained(withQuery('retained', {filter, contains, order: 'oldest', limit: PAGE, payloadBytes: PREVIEW_BYTES}), view);
  const retained = stored.answer?.messages.map((/** @type {{topic: string}} */ message) => ({name: message.topic, below: 0, message})) ?? [];
  const {branches} = merge(live.answer, {topics: retained, next: null});
  branches.sort((one, other) => Number(one.name.startsWith('$')) - Number(other.name.startsWith('$')));
  const failed = [live, stored].find((each) => each.failure);
  const loaded = live.answer && stored.answer;
  return html`
    ${failed && html`<${Failure} failure=${failed.failure} again=${failed.reload} />`}
    <${Missing} missing=${{nodes: live.answer?.missing.nodes ?? [], partitions: stored.answer?.missing.partitions ?? 0}} />
    <ul class="tree matches">${branches.map((branch) => html`<${Row} key=${branch.name} prefix="" branch=${branch} view=${view} />`)}</ul>
    ${!loaded && !failed && html`<p class="waiting" role="status">${t('common.loading')}</p>`}
    ${loaded && branches.length === 0 && html`<p class="empty">${t('topics.noMatch')}</p>`}
    ${(live.answer?.more || retained.length === PAGE) && html`<p class="faint">${t('common.filterForMore', {n: branches.length})}</p>`}
    ${live.answer && html`<${Coverage} response=${live.answer} />`}`;
}

/**
 * @param {string | undefined} topic
 * @returns {string[]} the topic and the levels above it
 */
function pathTo(topic) {
  return topic?.split('/').map((_, i, levels) => levels.slice(0, i + 1).join('/')) ?? [];
}

/** @param {{parameters: {topic?: string, contains?: string}, mayChange: boolean}} properties */
export function Topics({parameters: {topic: selected, contains: searched = ''}, mayChange}) {
  const [state, setState] = useState({selected, open: new Set(pathTo(selected))});
  const [contains, setContains] = useState(searched);
  const [revision, setRevision] = useState(0);
  if (state.selected !== selected) {
    setState({selected, open: new Set([...state.open, ...pathTo(selected)])});
  }
  /** @param {string} topic */
  function toggle(topic) {
    const open = new Set(state.open);
    setState({selected, open: open.delete(topic) ? open : open.add(topic)});
  }
  // A link from elsewhere to a topic outside the results ends the search.
  useEffect(() => {
    if (!(selected ?? searched).toLowerCase().includes(contains.toLowerCase())) {
      setContains('');
    }
  }, [selected]);
  const view = {selected, open: state.open, toggle, revision};
  return html`<${Title} text=${t('topics.title')} /><${Tabs} current="topics" pages=${TOPIC_TABS} />
    <div class=${selected ? 'explorer split' : 'explorer'}>
      <${Card}>
        <div role="search"><${Field} label=${t('retained.topicContains')}><${Search} value=${contains} set=${setContains} placeholder="kitchen" /><//></div>
        ${contains ? html`<${Matches} contains=${contains} view=${view} />` : html`<${Level} prefix="" view=${view} />`}<//>
      ${selected && html`<${TopicValue} key=${selected} topic=${selected} mayChange=${mayChange} changed=${() => setRevision(revision + 1)} />`}
    </div>`;
}
