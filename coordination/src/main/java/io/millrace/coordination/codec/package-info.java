/**
 * The text form of every znode's value, and codecs that are derived from records.
 *
 * <h2>Layout</h2>
 * Two lines of UTF-8, without a line end after the second:
 * <pre>
 * {"millrace":"&lt;type&gt;/&lt;version&gt;", ...fields }     JSON: strings, whole numbers, booleans, arrays, objects
 * #&lt;eight hexadecimal digits&gt;                     CRC-32C of the first line's bytes
 * </pre>
 * A reader ignores fields that it does not know. A field that old readers must not ignore raises the version; a reader
 * refuses a version above its own.
 *
 * <h2>Derived codecs</h2>
 * {@link JsonCodec} writes a record as an object with a field for each component, in their order. {@code isGood} becomes {@code good}.
 * <b>Renaming or reordering the components of a stored record changes the format</b>, unless {@link Stored} keeps the old name; a golden
 * file guards each such record.
 * <pre>
 * String, int, long, boolean   as they are
 * double, UUID, enum           a string; an enum by its name
 * byte[]                       a string in Base64
 * Duration, Instant            milliseconds
 * List, Set, SortedSet         an array; sorted, unless the collection has an order
 * Map, SortedMap               an object, sorted likewise; an array of pairs if the keys are no scalars
 * Optional, OptionalLong       a field that may be missing
 * sealed interface             the object of its record, beginning with "kind": the record's name, in lower camel case
 * any other type               by a {@link StoredAs}
 * </pre>
 * A record cannot contain itself, and no component may be null. {@link Fields} is for a format that does not follow its records.
 */
@NullMarked
package io.millrace.coordination.codec;

import org.jspecify.annotations.NullMarked;
