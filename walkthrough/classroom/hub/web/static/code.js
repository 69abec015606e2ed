// The editor's text area: CodeMirror, set up for YAML.

/** @type {typeof import('../codemirror.js')} */
const cm = /** @type {any} */ (window).CodeMirror;

const YAML_FILE = /\.(ya?ml|json)$/i;

/**
 * Indents a new line like the key above it, and further if that key has no value yet. This looks only at the text,
 * because a manifest that is half typed does not parse.
 */
const yamlIndentation = cm.indentService.of((context, position) => {
  if (context.simulatedBreak === null) return undefined;
  const { text } = context.lineAt(position, -1);
  if (!text.trim()) return null; // a line that is pushed down keeps its indentation
  const opensBlock = /^[^#]*:(\s+[|>][+-]?)?\s*$/.test(text);
  const margin = /:(\s|$)/.test(text) ? /^ *(- +)*/ : /^ */;
  return (margin.exec(text)?.[0].length ?? 0) + (opensBlock ? context.unit : 0);
});

export class CodeArea {
  #view;
  #extensions;

  /**
   * @param {HTMLElement} parent
   * @param {{ edit: () => void, save: () => void, focus: () => void }} on
   */
  constructor(parent, on) {
    const save = () => {
      on.save();
      return true;
    };
    this.#extensions = [
      cm.lineNumbers(), cm.highlightActiveLineGutter(), cm.history(), cm.bracketMatching(),
      cm.syntaxHighlighting(cm.classHighlighter),
      cm.keymap.of([{ key: 'Mod-s', run: save }, cm.indentWithTab, ...cm.defaultKeymap, ...cm.historyKeymap]),
      cm.EditorView.contentAttributes.of({ 'aria-label': 'File contents. F6 moves to the next pane.', tabindex: '0' }),
      cm.EditorView.domEventObservers({ focus: on.focus, blur: on.save }),
      cm.EditorView.updateListener.of(update => update.docChanged && on.edit()),
    ];
    this.#view = new cm.EditorView({ parent, extensions: this.#extensions });
  }

  /** The text, without carriage returns. */
  get value() {
    return this.#view.state.doc.toString();
  }

  /**
   * Replaces the text and its history, so that undo never brings back another file.
   * @param {string} name
   * @param {string} text
   * @param {boolean} wrap
   */
  open(name, text, wrap) {
    const language = YAML_FILE.test(name) ? [cm.yaml(), yamlIndentation] : [];
    const extensions = [this.#extensions, language, wrap ? cm.EditorView.lineWrapping : []];
    this.#view.setState(cm.EditorState.create({ doc: text, extensions }));
    if (wrap) this.#view.dispatch({ scrollIntoView: true }); // kubectl puts a rejection at the top
  }

  focus() {
    this.#view.focus();
  }
}
