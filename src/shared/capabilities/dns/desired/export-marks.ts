/** What the exported DNS script keeps on a host, relative to the working directory. */
export const EXPORT_FOLDER = 'dns-before';
/** This file in that folder says that the host was busy, so its containers opt in. */
export const OPT_IN_MARK = 'opt-in';
