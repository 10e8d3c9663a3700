// The ways in which a user chooses files: the pickers of the browser, and drag and drop.
import { attempt } from '../ui/toast.js';
import { h, useRef, useState, useWindowEvent } from '../ui/view.js';
import { button } from '../ui/widgets.js';
import { upload } from './operations.js';
import { TASKS_MAX, enqueue } from './tasks.js';

/** Adds [path, file] for a dropped file, or for all files below a dropped directory. */
async function collect(entry, files) {
  if (entry.isFile) {
    files.push([entry.fullPath.slice(1), await new Promise((resolve, reject) => entry.file(resolve, reject))]);
    return;
  }
  const reader = entry.createReader();
  const read = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
  for (let batch = await read(); batch.length > 0 && files.length <= TASKS_MAX; batch = await read()) {
    for (const child of batch) {
      await collect(child, files);
    }
  }
}

/** The buttons that upload to a folder. While they are shown, the whole window accepts dropped files. */
export function Uploads({ bucket, folder }) {
  const pickers = { files: useRef(), folder: useRef() };
  const [dragging, setDragging] = useState(false);
  const start = files => enqueue(files.map(([path, file]) =>
    ({ title: `Upload ${path}`, size: file.size, run: task => upload({ bucket, key: folder + path }, file, task) })));
  const onChange = ({ target }) => attempt(() => {
    const files = [...target.files].map(file => [file.webkitRelativePath || file.name, file]);
    target.value = '';
    start(files);
  });
  const useDrag = (type, listener) => useWindowEvent(type, event => {
    if (event.dataTransfer.types.includes('Files')) {
      event.preventDefault();
      attempt(() => listener(event));
    }
  });
  useDrag('dragover', () => setDragging(true));
  useDrag('dragleave', event => setDragging(event.relatedTarget !== null));
  useDrag('drop', async event => {
    setDragging(false);
    const files = [];
    const entries = [...event.dataTransfer.items].map(item => item.webkitGetAsEntry()).filter(Boolean);
    await Promise.all(entries.map(entry => collect(entry, files)));
    start(files);
  });
  return [
    h('input', { ref: pickers.files, type: 'file', hidden: true, multiple: true, onChange }),
    h('input', { ref: pickers.folder, type: 'file', hidden: true, webkitdirectory: true, onChange }),
    button('Upload folder', () => pickers.folder.current.click(), { icon: 'folder-symlink' }),
    button('Upload files', () => pickers.files.current.click(), { icon: 'upload', kind: 'primary' }),
    dragging && h('div.drop-target', {}, `Drop to upload to ${bucket}/${folder}`),
  ];
}
