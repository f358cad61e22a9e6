// Creates, edits and removes a bridge, a sink or a source, which is a named section of the configuration.
import {html, useEffect, useRef, useState} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Answered, Failure, Field, Notice, Said, address, useWork} from '../common/parts.js';
import {Change, linesOf, write, writeReviewed} from '../common/change.js';
import {effectOf} from '../common/effect.js';

/**
 * @typedef {object} Input
 * @property {string} key the configuration key within the section
 * @property {unknown} label
 * @property {'lines' | 'area' | 'secret' | 'switch' | 'options'} [kind] a line of text if absent; options is a subsection
 *     with free-form keys
 * @property {string[]} [choices]
 * @property {string[]} [types] the values of the key `type` to which it applies; all if absent
 * @property {boolean} [required]
 * @property {string} [example]
 * @property {unknown} [hint]
 * @typedef {{key: string, value: string, overridden: boolean, unit?: string}} Setting
 * @typedef {Record<string, string>} Fields
 * @typedef {import('../common/change.js').Review} Review
 * @typedef {{values: Fields, version?: string}} Loaded the settings that a form shows
 */

const MASK = '****';

/** @type {Input[]} */
export const CERTIFICATE_INPUTS = [
  {key: 'ca-file', label: t('section.caFile'), example: '/etc/covey/ca.pem', hint: t('section.fileHint')},
  {key: 'certificate-file', label: t('section.certificateFile')},
  {key: 'key-file', label: t('section.keyFile')},
  {key: 'key-password', label: t('section.keyPassword'), kind: 'secret'},
];

/**
 * @param {Input} input
 * @param {string} value
 * @returns {string} the value as the form shows it. Saving a mask would replace the secret, so it shows none
 */
function shown(input, value) {
  if (input.kind === 'options') {
    return value; // optionChanges skips the masks
  }
  if (input.kind === 'secret' || value.includes(MASK)) {
    return '';
  }
  return input.kind === 'lines' ? linesOf(value.replaceAll(';', '\n')).join('\n') : value;
}

/** @param {{input: Input, value: string, onChange?: (event: {target: HTMLSelectElement}) => void}} properties */
function InputField({input, value, onChange}) {
  const masked = value !== '' && shown(input, value) === '';
  const common = {name: input.key, required: input.required && !masked, spellcheck: false,
    placeholder: masked ? t('section.unchanged') : input.example, defaultValue: shown(input, value)};
  if (input.kind === 'switch') {
    return html`<label class="check"><input type="checkbox" name=${input.key} value="true" defaultChecked=${value === 'true'} />${input.label}</label>`;
  }
  return html`<${Field} label=${input.label} hint=${input.hint}>${input.choices
    ? html`<select name=${input.key} onChange=${onChange}>${input.choices.map((choice) => html`<option value=${choice} defaultSelected=${choice === value}>${choice}</option>`)}</select>`
    : ['lines', 'area', 'options'].includes(input.kind ?? '') ? html`<textarea ...${common} />`
    : html`<input type=${input.kind === 'secret' ? 'password' : 'text'} autocomplete=${input.kind === 'secret' ? 'new-password' : 'off'} ...${common} />`}<//>`;
}

/**
 * @param {Input[]} inputs
 * @param {string} type
 */
function applicable(inputs, type) {
  return inputs.filter((input) => input.types?.includes(type) ?? true);
}

/**
 * @param {Input} input of the kind options
 * @param {Fields} values the current values
 * @returns {string[]} the keys that are set, within the subsection
 */
function optionKeys(input, values) {
  const prefix = `${input.key}.`;
  return Object.keys(values).filter((key) => key.startsWith(prefix) && values[key] !== '').map((key) => key.slice(prefix.length));
}

/**
 * @param {string[]} current the keys that are set
 * @param {string} text lines of KEY=VALUE
 * @returns {[string, string][]} the changed options. One whose line was deleted gets the empty value, which unsets it
 */
function optionChanges(current, text) {
  const changes = new Map(current.map((key) => [key, '']));
  const seen = new Set();
  for (const line of linesOf(text)) {
    const [, key, value] = /^([\w.-]+)\s*=\s*(.*)$/.exec(line) ?? [];
    if (!key || seen.has(key) || (value.includes(MASK) && (value !== MASK || !current.includes(key)))) {
      throw new Error(String(t('section.invalidOption', {line})));
    }
    seen.add(key);
    changes.set(key, value);
  }
  return [...changes].filter(([, value]) => value !== MASK);
}

/** @param {{inputs: Input[], values: Record<string, string>}} properties */
export function Inputs({inputs, values}) {
  const [type, setType] = useState(values.type ?? inputs.find((input) => input.key === 'type')?.choices?.[0]);
  /** @param {{target: HTMLSelectElement}} event */
  const changeType = (event) => setType(event.target.value);
  return applicable(inputs, type).map((input) => html`<${InputField} key=${input.key} input=${input}
    value=${input.kind === 'options' ? optionKeys(input, values).map((key) => `${key}=${MASK}`).join('\n') : values[input.key] ?? ''}
    onChange=${input.key === 'type' ? changeType : undefined} />`);
}

/**
 * Returns the keys whose inputs differ from the current values, so that the others keep following the file.
 *
 * @param {string} section such as bridges.cloud
 * @param {Input[]} inputs
 * @param {Record<string, string>} values the current values
 * @param {Record<string, string>} fields the form's values
 */
export function changesOf(section, inputs, values, fields) {
  const changes = applicable(inputs, fields.type ?? values.type).flatMap((input) => {
    const unset = input.kind === 'switch' ? 'false' : '';
    const entered = (fields[input.key] ?? unset).replaceAll('\r\n', '\n');
    if (input.kind === 'options') {
      return optionChanges(optionKeys(input, values), entered).map(([key, value]) => [`${section}.${input.key}.${key}`, value]);
    }
    return entered === shown(input, values[input.key] ?? unset) ? []
      : [[`${section}.${input.key}`, input.kind === 'lines' ? linesOf(entered).join('; ') : entered]];
  });
  return Object.fromEntries(changes);
}

/** @param {Record<string, string>} changes */
function requireAny(changes) {
  if (Object.keys(changes).length === 0) {
    throw new Error(String(t('section.nothingChanged')));
  }
  return changes;
}

/**
 * @param {Record<string, string>} changes
 * @param {Review | undefined} reviewed
 * @param {string | undefined} version
 */
function save(changes, reviewed, version) {
  return writeReviewed('PATCH', 'configuration', requireAny(changes), reviewed, {version});
}

/**
 * Tests the unsaved values of the enclosing form.
 *
 * @param {{sectionOf: (fields: Fields) => string, inputs: Input[], values: Fields}} properties
 */
function TestButton({sectionOf, inputs, values}) {
  const work = useWork((/** @type {Fields} */ fields) => {
    const section = sectionOf(fields);
    return write('POST', `${section.replace('.', '/')}/test`, changesOf(section, inputs, values, fields));
  });
  const button = useRef(null);
  useEffect(() => { // a result is about the values that were tested
    const {form} = button.current;
    form.addEventListener('input', work.clear);
    return () => form.removeEventListener('input', work.clear);
  }, []);
  /** @param {{currentTarget: {form: HTMLFormElement}}} event */
  const test = ({currentTarget: {form}}) => form.reportValidity() && work.run(Object.fromEntries(new FormData(form)));
  return html`<div><button ref=${button} type="button" disabled=${work.busy} onClick=${test}>${t('section.test')}</button></div>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result && html`<${Notice} live kind=${work.result.ok ? 'good' : 'bad'}
      title=${work.result.ok ? t('section.testPassed', {node: work.result.node}) : t('section.testFailed', {node: work.result.node})}>
      <${Said} whole text=${work.result.message} /><//>`}`;
}

/**
 * @param {Setting[]} settings
 * @param {string} section
 */
function settingsOf(settings, section) {
  return settings.filter((setting) => setting.key.startsWith(`${section}.`));
}

/** @param {{kind: string, text: unknown, inputs: Input[], done: () => void}} properties kind is bridges, sinks or sources */
export function AddSection({kind, text, inputs, done}) {
  /** @param {Record<string, string>} fields */
  const sectionOf = (fields) => `${kind}.${fields.name}`;
  /** @param {Record<string, string>} fields */
  async function review(fields) {
    const section = sectionOf(fields);
    const {settings, version} = await ask('configuration');
    if (settingsOf(settings, section).length > 0) {
      throw new Error(String(t('section.exists', {name: fields.name})));
    }
    return {...await effectOf({settings: requireAny(changesOf(section, inputs, {}, fields))}, true), version};
  }
  const send = (/** @type {Fields} */ fields, /** @type {FormData} */ _, /** @type {Review | undefined} */ reviewed) =>
    save(changesOf(sectionOf(fields), inputs, {}, fields), reviewed, reviewed?.version);
  return html`<${Change} text=${text} kind="main" send=${send} review=${review} done=${done}>
    <${Field} label=${t('bridges.name')} hint=${t('section.nameHint')}><input name="name" required pattern="[a-z0-9][a-z0-9\\-]*" spellcheck=${false} /><//>
    <${Inputs} inputs=${inputs} values=${{}} />
    <${TestButton} sectionOf=${sectionOf} inputs=${inputs} values=${{}} /><//>`;
}

/** @param {{section: string, inputs: Input[], loaded: Loaded}} properties loaded receives the current values */
function CurrentInputs({section, inputs, loaded}) {
  const found = useAnswer('configuration');
  /** @param {{settings: Setting[], version?: string}} response */
  function show({settings, version}) {
    loaded.values = Object.fromEntries(settingsOf(settings, section).map(({key, value}) => [key.slice(section.length + 1), value]));
    loaded.version = version;
    return html`<${Inputs} inputs=${inputs} values=${loaded.values} />
      <${TestButton} sectionOf=${() => section} inputs=${inputs} values=${loaded.values} />
      <a href=${address('configuration', {search: `${section}.`})}>${t('section.allSettings')}</a>`;
  }
  return html`<${Answered} from=${found}>${show}<//>`;
}

/** @param {{section: string, inputs: Input[], done: () => void, removed?: () => void}} properties */
export function EditSection({section, inputs, done, removed = done}) {
  const [loaded] = useState(/** @type {Loaded} */ ({values: {}}));
  const editable = [...inputs.filter((input) => input.key !== 'type'), {key: 'enabled', label: t('section.enabled'), kind: /** @type {const} */ ('switch')}];
  /** @param {Record<string, string>} fields */
  const changes = (fields) => changesOf(section, Object.keys(loaded.values).length === 0 ? [] : editable, loaded.values, fields);
  const send = (/** @type {Fields} */ fields, /** @type {FormData} */ _, /** @type {Review | undefined} */ reviewed) =>
    save(changes(fields), reviewed, loaded.version);
  async function reviewRemoval() {
    const {version} = await ask('configuration');
    return {...await effectOf({reset: section}), version};
  }
  const remove = (/** @type {Fields} */ _, /** @type {FormData} */ __, /** @type {Review | undefined} */ reviewed) =>
    writeReviewed('DELETE', 'configuration', undefined, reviewed, {query: {key: section}, version: reviewed?.version});
  const review = (/** @type {Fields} */ fields) => effectOf({settings: requireAny(changes(fields))});
  const found = useAnswer('configuration');
  // Only overrides can be removed.
  const removable = found.answer?.settings.some((/** @type {{key: string, overridden: boolean}} */ each) => each.overridden && each.key.startsWith(`${section}.`));
  const reloadAnd = (/** @type {() => void} */ next) => () => {
    found.reload();
    next();
  };
  return html`<${Change} text=${t('section.edit')} title=${section} send=${send} review=${review} done=${reloadAnd(done)}>
      <${CurrentInputs} section=${section} inputs=${editable} loaded=${loaded} /><//>
    ${removable && html`<${Change} text=${t('section.remove')} confirm=${t('section.remove')} title=${section} kind="small danger" done=${reloadAnd(removed)}
      reviewFirst review=${reviewRemoval} send=${remove}><p>${t('section.removeEffect')}</p><//>`}`;
}
