import {badge, element, fill} from './elements.js';
import {bytes, duration} from './format.js';
import {moveList} from './moves.js';
import {link} from './place.js';
import {ask} from './server.js';
import {settings} from './settings.js';
import {Table} from './table.js';

function state(broker) {
  return !broker.answers ? badge('does not answer', 'bad') : broker.fenced ? badge('fenced', 'warning') : badge('running', 'good');
}

/** The brokers and their log directories. */
export function brokerList() {
  const cards = element('div.cards');
  const dirs = new Table([
    {title: 'Broker', value: dir => dir.broker, number: true},
    {title: 'Directory', value: dir => dir.path, show: dir => element('code', {}, dir.path), wide: true},
    {title: 'State', value: dir => dir.error ?? '', show: dir => dir.error ? badge(dir.error, 'bad') : dir.cordoned ? badge('takes no new replicas', 'warning') : badge('online', 'good')},
    {title: 'Replicas', value: dir => dir.replicas, number: true},
    {title: 'Used by them', value: dir => dir.sizeBytes, show: dir => bytes(dir.sizeBytes), number: true},
    {title: 'Free on the disk', value: dir => dir.freeBytes, number: true,
      show: dir => dir.totalBytes > 0 ? [`${bytes(dir.freeBytes)} of ${bytes(dir.totalBytes)} `,
        element('meter', {min: 0, max: dir.totalBytes, value: dir.freeBytes, low: 0.15 * dir.totalBytes, optimum: dir.totalBytes, 'aria-label': 'free'})] : '–'},
  ], {label: 'Log directories', sort: 'Broker'});
  const moves = moveList();
  return {
    title: 'Brokers',
    element: element('div', {}, element('h1', {}, 'Brokers'), cards, element('h2', {}, 'Log directories'), dirs.element, moves.element),
    everyMs: 5_000,
    async refresh() {
      const cluster = await ask('cluster');
      fill(cards, cluster.brokers.map(broker => card(broker, cluster)));
      dirs.update(cluster.brokers.flatMap(broker => broker.logDirs.map(dir => ({...dir, broker: broker.id}))));
      await moves.refresh();
    },
  };
}

function card(broker, cluster) {
  const facts = {
    'Address': broker.address,
    'Version': broker.version ?? '–',
    'Runs for': duration(broker.upMs),
    'Rack': broker.rack,
    'Replicas': broker.answers && !cluster.restricted ? broker.logDirs.reduce((sum, dir) => sum + dir.replicas, 0) : '–',
  };
  return element('section.card', {},
    element('h2', {}, element('a', {href: link(['brokers', broker.id])}, `Broker ${broker.id}`), ' ', state(broker), ' ',
      cluster.controller === broker.id ? badge('active controller', 'info') : null),
    element('dl', {}, Object.entries(facts).filter(([, value]) => value !== null).map(([name, value]) =>
      [element('dt', {}, name), element('dd', {}, value)])),
    element('a', {href: link(['brokers', broker.id])}, 'Settings'));
}

/** The settings of one broker. */
export function broker(id) {
  const table = settings('broker', id);
  return {
    title: `Broker ${id}`,
    element: element('div', {}, element('h1', {}, element('a', {href: link(['brokers'])}, 'Brokers'), ` / Broker ${id}`),
      element('h2', {}, 'Settings'), table.element),
    everyMs: 30_000,
    refresh: () => table.show(),
  };
}
