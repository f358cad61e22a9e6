// The overview's findings about dropped and rejected messages, by their reasons.
import {html} from '../common/page.js';
import {duration, localized, t} from '../i18n/text.js';
import {Said, address} from '../common/parts.js';

/**
 * @typedef {import('./finding-list.js').Finding} Finding
 * @typedef {import('../integration/validations.js').Validation} Validation
 * @typedef {{messages: number, ageSeconds: number}} Evictions
 */

const RECENT_MILLIS = 5 * 60_000;

/** An eviction loses acknowledged messages, so its finding outlasts a weekend. */
const EVICTION_SHOWN_SECONDS = 3 * 86_400;

/** The reasons that a client's page counts. */
const OF_QUEUES = ['queue_full', 'absent_session'];

/**
 * @param {Validation} validation
 * @returns {Finding[]}
 */
function ofValidation({name, failures: [latest], reloadErrors}) {
  const page = {link: t('validations.show'), href: address('validations', {id: name})};
  /** @type {Finding[]} */
  const found = [];
  if (latest?.rejected && Date.now() - Date.parse(latest.at) < RECENT_MILLIS) {
    found.push({key: `validation ${name}`, kind: 'warning', title: t('findings.validationRejects', {name}), ...page,
      text: html`<${Said} text=${latest.clientId} max=${60} />: <${Said} text=${latest.detail} />`});
  }
  if (reloadErrors.length > 0) {
    found.push({key: `schema ${name}`, kind: 'warning', title: t('findings.schemaNotReloaded', {name}), ...page});
  }
  return found;
}

/**
 * @param {string} reason
 * @param {number} n
 * @returns {Finding}
 */
function ofReason(reason, n) {
  const remedy = localized('dropRemedy', reason, '');
  return {
    key: `dropped ${reason}`,
    kind: 'warning',
    title: t('findings.dropped', {n, cause: localized('dropCause', reason, reason.replaceAll('_', ' '))}),
    text: remedy && t('findings.sentence', {text: remedy}),
    ...OF_QUEUES.includes(reason) && {link: t('findings.clientsDroppedMessages'), href: address('clients', {dropped: 'true'})},
  };
}

/**
 * @param {Evictions[]} evictions those of each node that has any
 * @returns {Finding[]}
 */
function ofEvictions(evictions) {
  const n = evictions.reduce((all, {messages}) => all + messages, 0);
  const age = Math.min(...evictions.map(({ageSeconds}) => ageSeconds));
  return age < EVICTION_SHOWN_SECONDS
    ? [{...ofReason('absent_session', n), title: t('findings.evicted', {n, time: duration(age)})}]
    : [];
}

/**
 * @param {{recentDrops?: Record<string, number>, evictions?: Evictions}[]} nodes
 * @param {Validation[]} validations
 * @returns {Finding[]}
 */
export function ofDrops(nodes, validations) {
  /** @type {Map<string, number>} */
  const drops = new Map();
  for (const [reason, count] of nodes.flatMap((node) => Object.entries(node.recentDrops ?? {}))) {
    drops.set(reason, (drops.get(reason) ?? 0) + count);
  }
  const found = validations.flatMap(ofValidation);
  if (found.some(({key}) => key.startsWith('validation '))) {
    drops.delete('invalid'); // the validation's own finding says more
  }
  if (!drops.has('absent_session')) {
    found.push(...ofEvictions(nodes.flatMap((node) => node.evictions ?? [])));
  }
  return [...found, ...[...drops].map(([reason, count]) => ofReason(reason, count))];
}
