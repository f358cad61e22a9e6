// The settings in force, each with its source; some can be changed here.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, exactDuration, language, source, t} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Prose, Said, Table, Title, address} from '../common/parts.js';
import {Change, ChangeDialog, writeReviewed} from '../common/change.js';
import {ChangedKeys, PendingRestarts, effectOf} from '../common/effect.js';
import chineseSettings from '../i18n/chinese-settings.js';

const RELOAD_MILLIS = 90_000;

const SECTIONS = {
  mqtt: 'MQTT',
  listeners: t('configuration.listeners'),
  auth: t('configuration.authentication'),
  access: t('acl.title'),
  groups: t('declared.title'),
  tenancy: t('tenants.tenancy'),
  tenants: t('tenants.title'),
  validations: t('validations.title'),
  schemas: t('configuration.schemas'),
  bridges: t('common.bridges'),
  sinks: t('sinks.title'),
  sources: t('sources.title'),
  cluster: t('configuration.cluster'),
  storage: t('configuration.storage'),
  management: t('configuration.management'),
  batch: t('configuration.batching'),
  node: t('common.node'),
  log: t('configuration.log'),
};

/** The name of each unit, and its length in seconds if it is a time. */
const UNITS = {
  'characters': [t('unit.characters')],
  'per second': [t('unit.perSecond')],
  'per minute': [t('unit.perMinute')],
  'microseconds': [t('unit.microseconds'), 1e-6],
  'milliseconds': [t('unit.milliseconds'), 1e-3],
  'seconds': [t('unit.seconds'), 1],
  'bytes': [t('unit.bytes')],
  'bytes per second': [t('unit.bytesPerSecond')],
};

function meaning(setting) {
  return language === 'zh-CN' && chineseSettings[setting.key.replace(/^(listeners|bridges|sinks|sources)\.[^.]+/, '$1.*')] || setting.meaning;
}

/** Lets a text wrap after its slashes. */
function Path({text}) {
  return text.split(/(?<=\/)/).map((part) => html`<${Said} text=${part} whole /><wbr />`);
}

/** Shows a value with its unit, and a large one also in a larger unit. */
function Value({setting}) {
  const [unit, seconds] = UNITS[setting.unit] ?? [];
  const amount = Number(setting.value);
  const larger = setting.unit?.startsWith('bytes') && amount >= 1024 ? bytes(amount) : amount * seconds >= 120 && exactDuration(amount * seconds);
  return html`<code><${Path} text=${setting.value || t('common.empty')} /></code>${unit && html` <span class="faint">${unit}${larger && ` (${larger})`}</span>`}`;
}

/** Returns [id, title, settings] for each section that has any, after one with all changed settings. */
function grouped(settings) {
  const sectionOf = (setting) => setting.key.split('.')[0];
  const sections = [...new Set([...Object.keys(SECTIONS), ...settings.map(sectionOf)])]
    .map((section) => [section, SECTIONS[section] ?? section, settings.filter((setting) => sectionOf(setting) === section)]);
  return [['changed', t('configuration.changed'), settings.filter((setting) => !/^default( |$)/.test(setting.source))], ...sections]
    .filter(([, , members]) => members.length > 0);
}

function Source({setting}) {
  if (setting.overridden) {
    return html`<${Badge} kind="info">${t('configuration.runtimeOverride')}<//>`;
  }
  return setting.source === 'default' ? html`<${Badge}>${t('configuration.default')}<//>` : html`<${Path} text=${source(setting.source)} />`;
}

export function Reset({setting, version, done}) {
  return html`<${Change} text=${t('configuration.reset')} confirm=${t('configuration.reset')} done=${done} reviewFirst review=${() => effectOf({reset: setting.key})}
    send=${(fields, form, reviewed) => writeReviewed('DELETE', 'configuration', undefined, reviewed, {query: {key: setting.key}, version})}>
    <p><code>${setting.key}</code></p><p>${t('configuration.resetEffect')}</p><//>`;
}

function Reload({done}) {
  return html`<${Change} text=${t('configuration.reload')} confirm=${t('configuration.reload')} kind="" done=${done} reviewFirst
    review=${() => effectOf({reload: 'all'})} send=${(fields, form, reviewed) => writeReviewed('POST', 'reload', undefined, reviewed, {timeoutMillis: RELOAD_MILLIS})}
    outcome=${(result) => html`<div><${ChangedKeys} nodes=${result.reloaded} /></div>`}><p>${t('configuration.reloadEffect')}</p><//>`;
}

/** The field of a secret starts empty, so an empty value removes the secret only if the user says so. */
function Edit({setting, version, close, done}) {
  const isMasked = setting.value.includes('****');
  const [value, setValue] = useState(isMasked ? '' : setting.value);
  const [removes, setRemoves] = useState(false);
  const settings = {[setting.key]: removes ? '' : value};
  const [unit, seconds] = UNITS[setting.unit] ?? [];
  const outcome = ({stored}) => html`<p>${stored ? t('configuration.overrideKept') : t('configuration.changeLostRestart')}</p>
    ${!stored && html`<pre>${setting.key}: ${settings[setting.key]}</pre>`}`;
  const finish = () => {
    close();
    done();
  };
  return html`<${ChangeDialog} title=${t('configuration.changeSetting')} close=${finish} outcome=${outcome} review=${() => effectOf({settings})}
      send=${(fields, form, reviewed) => writeReviewed('PATCH', 'configuration', settings, reviewed, {version})}>
    <p><${Prose} text=${meaning(setting)} /></p>
    <${Field} label=${setting.key} hint=${`${t('configuration.defaultLabel', {value: setting.default || t('common.empty')})} ${unit ?? ''}`}>
      ${setting.choices?.length > 0 ? html`<select value=${value} onChange=${(event) => setValue(event.target.value)}>${setting.choices.map((choice) => html`<option value=${choice}>${choice}</option>`)}</select>`
        : html`<input value=${value} required=${isMasked} disabled=${removes} placeholder=${isMasked ? t('configuration.newSecret') : undefined} spellcheck=${false}
          onInput=${(event) => setValue(event.target.value)} />`}<//>
    ${seconds && html`<p class="faint small">${t('configuration.durationHint', {unit})}</p>`}
    ${isMasked && html`<label class="check"><input type="checkbox" checked=${removes} onChange=${() => setRemoves(!removes)} />${t('configuration.removeSecret')}</label>`}
  <//>`;
}

export function Configuration({me, mayChange, parameters}) {
  const [node, setNode] = useState(parameters.node ?? me.node);
  const [part, setPart] = useState(parameters.search ?? '');
  const [changing, change] = useState(null);
  const nodes = useAnswer('nodes');
  const found = useAnswer(withQuery('configuration', {node}));
  const names = nodes.answer?.nodes.map((one) => one.name) ?? [me.node];
  const wanted = (setting) => `${setting.key} ${setting.meaning} ${meaning(setting)}`.toLowerCase().includes(part.toLowerCase());
  const matching = grouped(found.answer?.settings.filter(wanted) ?? []);
  const chosen = matching.find(([id]) => id === parameters.section);
  function reloaded() {
    found.reload();
    nodes.reload();
  }
  return html`<${Title} text=${t('common.configuration')}>${mayChange && html`<${Reload} done=${reloaded} />`}<//>
    <${PendingRestarts} nodes=${nodes.answer?.nodes ?? []} />
    <${Card}>
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('configuration.search')}><input type="search" value=${part} placeholder="mqtt.queue" onInput=${(event) => setPart(event.target.value)} /><//>
        ${names.length > 1 && html`<${Field} label=${t('common.node')}><select value=${node} onChange=${(event) => setNode(event.target.value)}>${names.map((name) => html`<option value=${name}>${name}</option>`)}</select><//>`}
      </form>
      <div class="sections" role="navigation" aria-label=${t('configuration.sections')}>${[[undefined, t('configuration.all')], ...matching].map(([id, title]) => html`
        <a href=${address('configuration', {...parameters, section: id})} aria-current=${id === chosen?.[0] ? 'true' : undefined}>${title}</a>`)}</div>
    <//>
    <${Answered} from=${found}>${() => {
      const sections = chosen ? [chosen] : matching.filter(([id]) => id !== 'changed' || !part);
      return sections.length === 0 ? html`<p class="empty">${t('configuration.noSettingMatches')}</p>` : sections.map(([, title, settings]) => html`
        <${Card} key=${title} title=${title} className="settings"><${Table} label=${title} rows=${settings} keyOf=${(setting) => setting.key} columns=${[
          [t('configuration.setting'), (setting) => html`<code>${setting.key}</code><div class="faint small"><${Prose} text=${meaning(setting)} /></div>`],
          [t('configuration.value'), (setting) => html`<${Value} setting=${setting} />`],
          [t('configuration.source'), (setting) => html`<${Source} setting=${setting} />`],
          ['', (setting) => mayChange && setting.changeable && html`<div class="actions tight">
            <button class="small" onClick=${() => change(setting)} aria-label=${t('configuration.change', {key: setting.key})}>${t('configuration.changeLabel')}</button>
            ${setting.overridden && html`<${Reset} setting=${setting} version=${found.answer.version} done=${found.reload} />`}</div>`],
        ]} /><//>`);
    }}<//>
    ${changing && html`<${Edit} setting=${changing} version=${found.answer?.version} close=${() => change(null)} done=${found.reload} />`}`;
}
