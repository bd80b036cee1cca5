import {badge, checkbox, element, emptyState} from './elements.js';
import {place, remember} from './place.js';
import {ask} from './server.js';
import {Table} from './table.js';

/** The settings of a topic or a broker, and the source of each value. */
export function settings(type, name) {
  let showsDefaults = place().parameters.defaults === 'yes';
  let all = [];
  const table = new Table([
    {title: 'Key', value: config => config.name, show: config => element('code', {}, config.name)},
    {title: 'Value', value: config => config.value ?? '', show: shown, wide: true},
    {title: 'From', value: config => config.source, show: config => badge(config.source, config.isDefault ? '' : 'info')},
    {title: 'Without it', value: config => config.hidden.length, show: config => config.hidden.length
      ? element('span.overridden', {}, `${config.hidden[0].value} (${config.hidden[0].source})`) : ''},
  ], {
    label: 'Settings',
    sort: 'Key',
    filter: config => `${config.name} ${config.value} ${config.source}`,
    tools: [checkbox('Defaults too', showsDefaults, checked => {
      showsDefaults = checked;
      remember({defaults: checked ? 'yes' : ''});
      update();
    })],
    empty: emptyState('All settings have their defaults.', 'Choose “Defaults too” to see them.'),
  });
  const update = () => table.update(all.filter(config => showsDefaults || !config.isDefault));
  return {
    element: table.element,
    async show() {
      all = (await ask('configs', {type, name})).configs;
      update();
    },
  };
}

function shown(config) {
  return config.sensitive ? 'secret' : config.value === '' || config.value === null ? element('i', {}, 'empty') : element('span.value', {}, config.value);
}
