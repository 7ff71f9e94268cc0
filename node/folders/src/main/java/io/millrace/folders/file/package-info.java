/** Reads the files of a folder: variables, statements, and the comments that tell how to make a change. All of it is pure. */
@NullMarked
package io.millrace.folders.file;

import org.jspecify.annotations.NullMarked;
