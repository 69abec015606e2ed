// Uploading files to the working directory, and downloading them.
import { byID, guarded, make, send, sentence, show } from './common.js';
import { listFiles, pathIn } from './working-file.js';

/** @import { Editor } from './editor.js' */

const MAX_MIB = 16; // workspace.MaxTransferBytes; browsers hide the response to an upload that the hub cuts off
const EXISTS = 412;

/**
 * Returns whether the file was stored.
 * @param {number} assignment
 * @param {File} file
 */
async function upload(assignment, file) {
  if (file.size > MAX_MIB << 20) throw new Error(`it is larger than ${MAX_MIB} MiB`);
  const path = pathIn(assignment, 'upload', { name: file.name });
  try {
    await send(path, file);
  } catch (error) {
    if (!(error instanceof Error) || error.cause !== EXISTS) throw error;
    if (!confirm(`Replace ${file.name} in your working directory?`)) return false;
    await send(`${path}&replace`, file);
  }
  return true;
}

/**
 * Uploads each file, even if an earlier one fails.
 * @param {number} assignment
 * @param {File[]} files
 */
async function uploadAll(assignment, files) {
  const stored = [];
  /** @type {string[]} */
  const failures = [];
  for (const file of files) {
    show(byID('transferred'), `Uploading ${file.name}…`);
    try {
      if (await upload(assignment, file)) stored.push(file.name);
    } catch (error) {
      failures.push(`${file.name} was not uploaded. ${sentence(error)}`);
    }
  }
  const report = stored.length ? `Uploaded ${stored.join(', ')}. ` : '';
  show(byID('transferred'), report, make('span', { className: 'bad' }, failures.join(' ')));
}

/**
 * @param {number} assignment
 * @param {string} name Empty for all files.
 */
async function download(assignment, name) {
  try {
    const response = await send(pathIn(assignment, 'download', { name }));
    const href = URL.createObjectURL(await response.blob());
    make('a', { href, download: name.split('/').at(-1) || 'files.zip' }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    show(byID('transferred'));
  } catch (error) {
    show(byID('transferred'), make('span', { className: 'bad' }, `Not downloaded: ${sentence(error)}`));
  }
}

/** @param {number} assignment */
async function showFiles(assignment) {
  const names = await listFiles(assignment);
  show(byID('downloads'), ...names.map(name => make('li', {}, make('span', { className: 'code' }, name),
    make('button', { className: 'quiet', ariaLabel: `Download ${name}`, onclick: () => download(assignment, name) },
      'Download'))));
  byID('download-all', HTMLButtonElement).disabled = !names.length;
}

/** @param {Editor} editor */
export function setUpTransfer(editor) {
  const dialog = byID('transfer', HTMLDialogElement);
  const picker = byID('picker', HTMLInputElement);
  let assignment = 0; // whose files the dialog lists
  byID('open-transfer').onclick = guarded(async () => {
    assignment = editor.assignment;
    await editor.save();
    await showFiles(assignment);
    show(byID('transferred'));
    dialog.showModal();
  });
  byID('close-transfer').onclick = () => dialog.close();
  byID('download-all').onclick = () => download(assignment, '');
  byID('upload').onclick = () => picker.click();
  picker.onchange = guarded(async () => {
    const files = [...picker.files ?? []];
    picker.value = ''; // so that the same file can be chosen again
    await uploadAll(assignment, files);
    await editor.refresh();
    await showFiles(assignment);
  });
}
