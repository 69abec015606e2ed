// The parts of CodeMirror that the editor uses. make bundles them into one script, which defines window.CodeMirror.
export { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
export { yaml } from '@codemirror/lang-yaml';
export { bracketMatching, indentService, syntaxHighlighting } from '@codemirror/language';
export { EditorState } from '@codemirror/state';
export { EditorView, highlightActiveLineGutter, keymap, lineNumbers } from '@codemirror/view';
export { classHighlighter } from '@lezer/highlight';
