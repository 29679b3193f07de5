/** What the program tried to do with a file. */
export type FileUse = 'read' | 'written';

/** Why a file can't be read or written, in plain words, for the `got` line of an error. */
export function describeFileError(error: unknown, use: FileUse): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'an unknown error';
  return { ...commonFileErrorTexts, ...fileErrorTextsByUse[use] }[code] ?? code;
}

const commonFileErrorTexts: Record<string, string> = {
  EISDIR: 'this is a folder',
  ENOTDIR: 'a part of the path is a file, not a folder',
  ENOSPC: 'the disk is full',
  EDQUOT: 'your disk quota is used up',
  EROFS: 'the disk is read-only',
};

const fileErrorTextsByUse: Record<FileUse, Record<string, string>> = {
  read: {
    ENOENT: 'there is no such file',
    EACCES: 'you may not read this file',
    EPERM: 'you may not read this file',
  },
  written: {
    ENOENT: 'there is no such folder',
    EACCES: 'you may not write there',
    EPERM: 'you may not write there',
    EEXIST: 'the file already exists and was left unchanged',
    EFBIG: 'the file is larger than your limit',
  },
};
