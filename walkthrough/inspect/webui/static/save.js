// The Save page button. A link could show neither that the server is still working nor why it failed.
'use strict';

{
  const button = element('#save', HTMLButtonElement);
  const failure = element('#save-error', HTMLElement);

  /** @returns {Promise<void>} */
  const download = async () => {
    const response = await request('save');
    const link = document.createElement('a');
    link.download = response.headers.get('Content-Disposition')?.match(/filename="(.+)"/)?.[1] ?? 'kuberow.html';
    link.href = URL.createObjectURL(await response.blob());
    link.click();
    URL.revokeObjectURL(link.href);
  };

  /** @param {boolean} saving */
  const showSaving = saving => {
    button.ariaDisabled = String(saving); // a disabled button would lose the keyboard focus
    button.textContent = saving ? 'Saving…' : 'Save page';
  };

  button.addEventListener('click', async () => {
    if (button.ariaDisabled === 'true') return;
    failure.textContent = '';
    showSaving(true);
    try {
      await download();
    } catch (error) {
      failure.textContent = `The page was not saved: ${error instanceof Error ? error.message : error}`;
    } finally {
      showSaving(false);
    }
  });
}
