// The message validations, and the messages that they have found invalid.
import {html} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {naturally, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, ClientLink, Field, Notice, Prose, Said, Table, Time, Title, address} from '../common/parts.js';
import {Facts, FilterForm, useLimit} from '../common/controls.js';
import {Search} from '../common/search.js';
import {Payload} from '../messages/payload.js';

/**
 * @typedef {{at: string, clientId: string, topic: string, count: number, rejected: boolean, detail: string}} Failure
 * @typedef {{name: string, topics: string[], mode: string, checked: number, failed: number, failedByReason: Record<string, number>,
 *     warnings: string[], reloadErrors: {node: string, error: string}[], failures: Failure[]}} Validation
 */

const REFRESH_SECONDS = 5;
const PER_PAGE = 20;

/** @type {[unknown, (failure: Failure) => unknown, string?][]} */
const COLUMNS = [
  [t('common.when'), (failure) => html`<${Time} at=${failure.at} />
    ${failure.count > 1 && html`<div class="faint small">${t('common.times', {n: failure.count})}</div>`}`, 'short'],
  [t('topics.publisher'), (failure) => html`<${ClientLink} id=${failure.clientId} />`],
  [t('common.topic'), (failure) => html`<${Said} text=${failure.topic} />`, 'words'],
  [t('sinks.reason'), (failure) => html`<${Said} text=${failure.detail} whole />`],
  [t('common.payload'), (failure) => html`<${Payload} message=${failure} whole />`],
];

/** @param {{validation: Validation, limit: number, more: unknown}} properties */
function ValidationCard({validation, limit, more}) {
  const reasons = Object.entries(validation.failedByReason).map(([reason, count]) => `${reason}: ${number(count)}`).join(', ');
  const actions = html`<${Badge} kind=${validation.mode === 'enforce' ? 'good' : 'info'}>
      ${validation.mode === 'enforce' ? t('validations.enforce') : t('validations.report')}<//>
    <a href=${address('configuration', {search: `validations.${validation.name}.`})}>${t('configuration.settings')}</a>`;
  return html`<${Card} title=${validation.name} actions=${actions}>
    ${validation.reloadErrors.map(({node, error}) => html`
      <${Notice} kind="bad" title=${t('validations.keepsPrevious', {node})}><${Said} text=${error} whole /><//>`)}
    ${validation.warnings.map((warning) => html`<${Notice} kind="warning"><${Said} text=${warning} whole /><//>`)}
    <${Facts} facts=${[
      [t('bridges.topics'), html`<${Said} text=${validation.topics.join(', ')} whole />`],
      [t('validations.checked'), number(validation.checked)],
      [t('validations.invalid'), html`${number(validation.failed)} ${reasons && html`<span class="faint">(${reasons})</span>`}`],
    ]} />
    <${Table} label=${t('validations.recent')} rows=${validation.failures} columns=${COLUMNS} empty=${t('validations.noFailures')} />
    ${validation.failures.length === limit && more}<//>`;
}

/** @param {{parameters: {id?: string, topic?: string, clientId?: string}}} properties */
export function Validations({parameters}) {
  const query = {clientId: parameters.clientId, topic: parameters.topic};
  const [limit, more] = useLimit(PER_PAGE, JSON.stringify(query));
  const found = useAnswer(withQuery('validations', {...query, limit}), REFRESH_SECONDS);
  /**
   * @param {'clientId' | 'topic'} name
   * @param {unknown} label
   */
  const filter = (name, label) => html`<${Field} label=${label}><${Search} value=${parameters[name] ?? ''}
    set=${(/** @type {string} */ value) => location.replace(address('validations', {...parameters, [name]: value}))} /><//>`;
  /** @param {{validations: Validation[]}} response */
  const show = ({validations}) => validations.length === 0
    ? html`<${Card}><p class="empty"><${Prose} text=${t('validations.none')} /></p><//>`
    : naturally(validations.filter(({name}) => !parameters.id || name === parameters.id), ({name}) => name)
      .map((validation) => html`<${ValidationCard} key=${validation.name} validation=${validation} limit=${limit} more=${more} />`);
  return html`<${Title} text=${t('validations.title')}>
      ${parameters.id && html`<a class="button" href=${address('validations')}>${t('validations.all')}</a>`}<//>
    <${Card}><${FilterForm}>${filter('clientId', t('common.clientId'))}${filter('topic', t('common.topicFilter'))}<//><//>
    <${Answered} from=${found}>${show}<//>`;
}
