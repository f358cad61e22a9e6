// Shows and edits the MQTT 5 properties of a message.
import {html} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Field, Said} from '../common/parts.js';
import {Facts} from '../common/controls.js';
import {linesOf} from '../common/change.js';

/**
 * @typedef {{contentType?: string, responseTopic?: string, correlationData?: string,
 *     userProperties?: {name: string, value: string}[]}} Properties
 */

/** @type {['contentType' | 'responseTopic' | 'correlationData', unknown, string][]} the field, its label and an example */
const TEXTS = [
  ['contentType', t('properties.contentType'), 'application/json'],
  ['responseTopic', t('properties.responseTopic'), 'replies/42'],
  ['correlationData', t('properties.correlationData'), 'NDI='],
];

/** @param {Properties} properties */
function userLines({userProperties = []}) {
  return userProperties.map(({name, value}) => `${name}=${value}`);
}

/** @param {{properties?: Properties}} message */
export function MessageProperties({properties = {}}) {
  const user = userLines(properties).map((line) => html`<div><${Said} text=${line} /></div>`);
  return Object.keys(properties).length > 0 && html`<${Facts} facts=${[
    ...TEXTS.map(([field, label]) => [label, properties[field] && html`<${Said} text=${properties[field]} />`]),
    [t('properties.user'), user.length > 0 && user],
  ]} />`;
}

/** @param {string} text one name=value per line */
function parseUser(text) {
  return linesOf(text).map((line) => {
    const [name, ...value] = line.split('=');
    return {name, value: value.join('=')};
  });
}

/** @param {{properties?: Properties, initial?: Properties, set: (properties: Properties) => void}} form */
export function PropertyFields({properties = {}, initial = {}, set}) {
  /** @param {(value: string) => Properties} change */
  const input = (change) => (/** @type {{target: HTMLInputElement}} */ event) => set({...properties, ...change(event.target.value)});
  return html`<details open=${Object.keys(initial).length > 0 || undefined}><summary>${t('properties.title')}</summary><div class="stack">
    ${TEXTS.map(([field, label, example]) => html`<${Field} label=${label}><input value=${properties[field] ?? ''} placeholder=${example}
      spellcheck=${false} onInput=${input((value) => ({[field]: value}))} /><//>`)}
    <${Field} label=${t('properties.user')} hint=${t('properties.userHint')}><textarea rows="2" defaultValue=${userLines(initial).join('\n')}
      spellcheck=${false} onInput=${input((value) => ({userProperties: parseUser(value)}))} /><//>
  </div></details>`;
}
