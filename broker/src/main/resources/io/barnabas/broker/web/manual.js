// The search field of the manual's pages. Its results stand in place of the page while it has a text.
import {element, fill} from './elements.js';
import {loadSearch} from './manual-search.js';

const field = /** @type {HTMLInputElement} */ (document.querySelector('header input'));
const results = /** @type {HTMLElement} */ (document.getElementById('results'));
const [status, list] = /** @type {HTMLElement[]} */ ([...results.children]);

/** @type {?ReturnType<typeof loadSearch>} */
let search = null;

async function showResults() {
  results.hidden = field.value.trim() === '';
  if (results.hidden) {
    return;
  }
  scrollTo(0, 0);
  try {
    if (!search) {
      status.textContent = 'Reading the manual …';
      search = loadSearch();
    }
    const hits = (await search)(field.value);
    status.textContent = hits.length ? 'The best matches come first.' : 'The manual has none of these words.';
    fill(list, hits.map(({url, page, title, excerpt}) => element('li', {},
      // A link into this page loads nothing, so the results would stay.
      element('a', {href: url, click: () => results.hidden = true}, page === title ? page : `${page} › ${title}`),
      element('p', {}, excerpt))));
  } catch (error) {
    search = null;
    status.textContent = `The manual cannot be read now. ${error instanceof Error ? error.message : error}`;
  }
}

field.addEventListener('input', showResults);
field.addEventListener('keydown', event => event.key === 'Enter' && showResults());
// After the browser's back button, the field has its text again.
addEventListener('pageshow', showResults);
