/** Whether the answer to a prompt is `yes`, in any letter case. The answer is undefined if there was no terminal to ask on. */
export const isYes = (answer: string | undefined): boolean => answer?.toLowerCase() === 'yes';
