/**
 * Dynamic, Variant and JSON, whose values bring their own types. Each can hold the others, so they share a package.
 *
 * <h2>Terms</h2>
 * A <i>path</i> is the keys that lead to a value in an object, joined by dots. It is <i>typed</i> if the JSON type declares it, and
 * <i>dynamic</i> otherwise. To <i>pack</i> a value is to bring it into the form below.
 *
 * <h2>Layout</h2>
 * In columns, a row is one byte string. Durable since format level 5. A part may store a JSON column <i>split</i>, with some paths as
 * columns of their own ({@link SplitObjects}); a {@link PathRead} takes a path out of either form.
 * <pre>
 * sized(x)   varint length, x
 * value(T)   the RowBinary of T, with sized(dynamic) or sized(object) for each Dynamic or JSON in it
 * dynamic    nothing for NULL, else sized(code of T), value(T); the codes are in TypeCodes
 * object     entries, sorted by the bytes of their paths
 * entry      sized(path), then sized(value(T)) for a typed path, or sized(dynamic) for a dynamic one
 * </pre>
 * An object has no entry for a NULL, nor for a typed path that has its default.
 * A Variant (format level 6) is packed as a dynamic, so its bytes stay valid when its type gets more members.
 *
 * <h2>Guarantees</h2>
 * Equal values have equal bytes, whatever format and block they came in, so replicas merge to the same checksum. The order of the
 * bytes means nothing. Packing checks the input and bounds its depth; packed bytes are trusted.
 */
@NullMarked
package io.millrace.values.type.dynamic;

import org.jspecify.annotations.NullMarked;
