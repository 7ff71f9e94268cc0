/**
 * ORC files. Apache's library reads and writes the metadata; streams are decoded here, one chunk at a time.
 *
 * <pre>
 * file    "ORC", stripes, footer, postscript, length of the postscript (1 byte)
 * stripe  streams, then a footer with the column, kind and length of each
 * stream  plain bytes or, in a compressed file, chunks. Footers are stored the same way
 * chunk   length * 2 (3 bytes, plus 1 if the chunk is not compressed), data
 * </pre>
 *
 * Each node of the tree of types is a column, numbered depth first. A NULL has no value in its column or in those below it.
 */
@NullMarked
package io.millrace.formats.orc;

import org.jspecify.annotations.NullMarked;
