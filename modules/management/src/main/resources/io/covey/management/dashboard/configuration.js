// The settings in force, each with its source; some can be changed here.
import {html} from './page.js';
import {useState} from './hooks.js';
import {ask, useAnswer, withQuery} from './api.js';
import {t} from './text.js';
import {Answered, Applied, Badge, Card, Dialog, Failure, Field, Table, Title, useWork} from './parts.js';

const SOURCES = {
  default: t('configuration.default'),
  file: t('configuration.file'),
  environment: t('configuration.environment'),
  operator: t('configuration.runtimeOverride'),
};

function Change({setting, close, done}) {
  const [value, setValue] = useState(setting.value);
  const work = useWork(async () => {
    const result = await ask('configuration', {method: 'PATCH', body: {[setting.key]: value}});
    done();
    return result;
  });
  return html`<${Dialog} title=${t('configuration.changeSetting')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('configuration.appliedAllNodes')} />
      <p>${t('configuration.changeLostRestart')}</p>
      <pre>${setting.key}: ${value}</pre>
      <button class="main" onClick=${close}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${(event) => {
        event.preventDefault();
        work.run();
      }}>
        <p>${setting.meaning}</p>
        <${Field} label=${setting.key} hint=${t('configuration.defaultLabel', {value: setting.default || t('common.empty')})}><input value=${value} spellcheck=${false} onInput=${(event) => setValue(event.target.value)} /><//>
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions"><button class="main" disabled=${work.busy}>${t('common.save')}</button><button type="button" onClick=${close}>${t('common.cancel')}</button></div>
      </form>`}
  <//>`;
}

export function Configuration({me, mayChange}) {
  const [node, setNode] = useState(me.node);
  const [part, setPart] = useState('');
  const [only, setOnly] = useState(false);
  const [changing, change] = useState(null);
  const nodes = useAnswer('nodes');
  const found = useAnswer(withQuery('configuration', {node}));
  const names = nodes.answer?.nodes.map((one) => one.name) ?? [me.node];
  const wanted = (setting) => (!only || setting.source !== 'default')
    && `${setting.key} ${setting.meaning}`.toLowerCase().includes(part.toLowerCase());
  return html`<${Title} text=${t('common.configuration')} />
    <${Card}>
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('configuration.search')}><input type="search" value=${part} placeholder="mqtt.queue" onInput=${(event) => setPart(event.target.value)} /><//>
        ${names.length > 1 && html`<${Field} label=${t('common.node')}><select value=${node} onChange=${(event) => setNode(event.target.value)}>${names.map((name) => html`<option value=${name}>${name}</option>`)}</select><//>`}
        <label class="check"><input type="checkbox" checked=${only} onChange=${(event) => setOnly(event.target.checked)} />${t('configuration.onlyNonDefault')}</label>
      </form>
      <${Answered} from=${found}>${(answer) => html`
        <${Table} label=${t('configuration.settings')} rows=${answer.settings.filter(wanted)} keyOf=${(setting) => setting.key} empty=${t('configuration.noSettingMatches')} columns=${[
          [t('configuration.setting'), (setting) => html`<code>${setting.key}</code><div class="faint small">${setting.meaning}</div>`],
          [t('configuration.value'), (setting) => html`<code>${setting.value || t('common.empty')}</code>`],
          [t('configuration.source'), (setting) => html`<${Badge} kind=${setting.source === 'default' ? '' : 'info'}>${SOURCES[setting.source] ?? setting.source}<//>`],
          ['', (setting) => mayChange && setting.changeable && html`<button class="small" onClick=${() => change(setting)} aria-label=${t('configuration.change', {key: setting.key})}>${t('configuration.changeLabel')}</button>`],
        ]} />`}<//>
    <//>
    ${changing && html`<${Change} setting=${changing} close=${() => change(null)} done=${found.reload} />`}`;
}
