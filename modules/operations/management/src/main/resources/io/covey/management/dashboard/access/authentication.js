// The authentication chain of each listener, and what a stored password does to it.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Answered, Badge, Card, Notice, Prose, Said, Table} from '../common/parts.js';

/** @typedef {{listener: string, methods: string[], anonymousAllowed: boolean, anonymousLacksRules: boolean}} Chain */

/** The methods whose passwords Covey keeps itself. */
const OWN_METHODS = ['stored-users', 'password-file'];

/** @type {[unknown, (chain: Chain) => unknown][]} */
const COLUMNS = [
  [t('common.listener'), (chain) => chain.listener],
  [t('authentication.methods'), (chain) => chain.methods.map((method, i) => html`${i > 0 && ' → '}<${Badge}>${method}<//>`)],
  [t('authentication.anonymous'), (chain) => chain.anonymousAllowed ? t('acl.allowed') : chain.anonymousLacksRules ? t('authentication.lacksRules') : t('acl.denied')],
];

export function AuthenticationChains() {
  const found = useAnswer('authentication');
  /** @param {{listeners: Chain[]}} response */
  const show = ({listeners}) => html`<${Table} label=${t('authentication.title')} rows=${listeners} columns=${COLUMNS} />`;
  return html`<${Card} title=${t('authentication.title')}><p class="faint"><${Prose} text=${t('authentication.order')} /></p>
    <${Answered} from=${found}>${show}<//><//>`;
}

/**
 * Returns whether a stored password is the remedy for a refusal. It is not if another method has refused the client, or
 * would be bypassed.
 *
 * @param {{reason: string, user: string, authMethod?: string}} refusal
 * @param {string[] | undefined} shadowed the methods after the stored users
 */
export function needsPassword({reason, user, authMethod}, shadowed) {
  return reason === 'bad_user_name_or_password' && user !== ''
    && (authMethod ? OWN_METHODS.includes(authMethod) : shadowed?.length === 0);
}

/** Warns in a form that sets a password. */
export function ShadowWarning() {
  const shadowed = useAnswer('authentication').answer?.shadowed ?? [];
  return shadowed.length > 0 && html`<${Notice} kind="warning" title=${t('authentication.shadowTitle', {methods: shadowed.join(', ')})}>
    ${t('authentication.shadowDetail')}<//>`;
}

/** @param {{attributes: Record<string, string>}} properties */
export function Attributes({attributes}) {
  return Object.entries(attributes).map(([name, value]) => html`<div><code><${Said} text=${`${name}=${value}`} /></code></div>`);
}
