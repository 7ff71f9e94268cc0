package io.millrace.folders.plan;

import io.millrace.folders.file.FolderFiles;

/**
 * What a plan is made for.
 *
 * @param name identifies the folder in the cluster
 * @param database for names without one
 * @param allowsDrop whether objects, columns and values may be lost
 * @param overwrites whether the files win over what was changed by hand
 */
public record Folder(String name, String database, FolderFiles files, boolean allowsDrop, boolean overwrites) {}
