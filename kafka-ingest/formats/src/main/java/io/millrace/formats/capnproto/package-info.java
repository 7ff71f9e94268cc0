/**
 * The format CapnProto. Each row is one message, not packed. Each column has a chain of steps from the root struct to its field.
 *
 * <pre>
 * message  number of segments - 1 (4 bytes), words of each segment (4 bytes each), padding to a word, segments
 * word     8 bytes, little-endian. The first word of the first segment points to the root struct
 * struct   data words, then pointers. A field beyond them has its default
 * pointer  kind (2 bits), then
 *            0 struct  words to the target (30), data words (16), pointers (16)
 *            1 list    words to the target (30), code of the element size (3), elements (29)
 *            2 far     whether the landing pad has two words (1), its word (29), its segment (32)
 * </pre>
 *
 * A list of structs has the size code 7 and counts words. It begins with a struct pointer whose offset is the number of elements.
 */
@NullMarked
package io.millrace.formats.capnproto;

import org.jspecify.annotations.NullMarked;
