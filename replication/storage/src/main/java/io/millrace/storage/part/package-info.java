/**
 * The part: an immutable, sorted set of rows, and the bytes it is made of.
 *
 * <h2>Terms</h2>
 * A <i>granule</i> is {@value PartLayout#GRANULE_ROWS} rows, the last one fewer. A <i>chunk</i> is one column of one granule, encoded.
 * <i>Marks</i> are the sorting key's values at granule starts. The <i>manifest</i> is the part's own metadata. The <i>content checksum</i>
 * hashes decoded values, so it is the same wherever the same rows make a part. A <i>projection</i> is rows that a {@link ProjectionRecipe}
 * derives from the part's. It is stored as separately sorted runs (projection pieces), each cut into granules of
 * {@value ProjectionManifest#GRANULE_ROWS} rows. The content checksum covers neither indexes nor projections.
 *
 * <h2>Layout</h2>
 * A part is the pairs of one SST file, in this order of keys, numbers in keys big-endian:
 * <pre>
 * partId(16) | columnId(2) | granule(4)     one chunk; column ids are the table's and never used twice
 * partId(16) | columnId(2) | granule(4) | stream(2)     one stream of a split chunk, numbered from 1
 * partId(16) | 0xF000 + i  | number(4)      one summary of skip index i, as its {@link IndexRecipe} made it
 * partId(16) | p           | number(4)      one chunk of a projection; each takes two ids, after those of the indexes. By
 *                                           piece, then column, then granule. Format level 7
 * partId(16) | p + 1       | number(4)      its manifest; then for each column with bounds a chunk of the least values of its
 *                                           granules, and one of the greatest
 * partId(16) | 0xFFFE      | 0              the index directory, if the part has skip indexes or projections
 * partId(16) | 0xFFFF      | 0              the manifest
 * </pre>
 * All other numbers are little-endian; {@code text} is a length (4) and UTF-8.
 *
 * <pre>
 * manifest   "MRPT"(4) version(2) partId(16) tableId(16) tablePartition(text) schemaVersion(4) level(4) rowCount(8)
 *            contentChecksum(16)
 *            columnCount(4) { id(2) name(text) type(text) checksum(16) encodedBytes(8) sizeBytes(8)
 *                             hasMin(1) [chunk of one row per granule]  hasMax(1) [chunk of one row per granule] }
 *            keyCount(4)    { expression(text) type(text) chunk of one row per granule and one for the last row }
 *            rangeCount(4)  { topicId(text) topic(text) topicPartition(4) firstOffset(8) endOffsetExclusive(8) }
 *            CRC32C of all before(4)
 *
 * statistics "MRST"(4) version(2) valueBytes(8) markBytes(8) schemaVersion(4)
 *            { id(2) length(2) type(text) chunk of the part's least and greatest value } CRC32C of all before(4)
 *            They are kept beside the part's record, not in its file. Format level 8
 *
 * directory  "MRIX"(4) version(2) indexCount(4) { signature(text) columnId(2) sizeBytes(8) }
 *            the signature of a projection begins with "PROJECTION "
 *
 * projection "MRPJ"(4) version(2) failure(text) pieceCount(4) { rowCount(4) }
 *            columnCount(4) { name(text) sizeBytes(8) hasBounds(1) }
 *
 * chunk, by the column's shape; it holds no row count, the manifest knows it:
 *   numbers of width w = 1, 2, 4, 8 (floats as their bits)
 *            0 plain    values(w each)
 *            1 constant value(w)
 *            2 packed   base(8) bits(1) values - base, packed
 *            3 delta    first(8) base(8) bits(1) differences - base, packed
 *            4 runs     runCount(4) numbers of width w, numbers of width 4: the lengths
 *            5 planes   transform(1), the lowest byte of each rest, the second byte of each, and so on. Format level 4.
 *                       With a and b the last two values (0 at first), the rest of value v is, in w bytes:
 *                       0 zigzag(v), 1 zigzag(v - a), 2 zigzag(v - 2a + b), 3 v xor a
 *   strings  0 plain    numbers of width 4: the lengths; bytes
 *            1 dictionary  count(4) as plain without its tag; numbers of width 4: the codes
 *            3 apart    numbers of width 4: the lengths. The bytes are stream 1. Only in a column of the type String. Format level 8
 *   fixed    0 plain    bytes
 *            1 constant bytes of one value
 *   LowCardinality
 *            1          count(4) numbers of width 4: the codes; chunk of the entries (of NULL first, if there may be NULL)
 *   Nullable            numbers of width 1: 1 for NULL; chunk of the values
 *   Array               numbers of width 4: the lengths; chunk of all elements
 *   Tuple               a chunk for each element, in order; no bytes if it has no elements
 *   Map                 as Array of Tuple(key, value): the lengths; chunk of all keys; chunk of all values
 *   JSON     0, 1       as strings, each a packed object
 *            2 split    pathCount(2) { path(text) packedBytes(4) }, in the order of the paths' bytes. Format level 7.
 *
 * stream i of a split chunk, for path i:
 *            typeCount(1) { length(4) code of the type; count(4); numbers of width 4: the rows, unless all have a value;
 *                           chunk of the values }
 * its last stream, for all other paths:
 *            chunk of strings: the packed objects without the paths above
 * </pre>
 * Packed objects and the codes of types are described in {@link io.millrace.values.type.dynamic}; {@code packedBytes} is what the
 * entries of a path take in the objects. Only a column of the type JSON itself is split, and each granule has its own paths.
 * <p>
 * Packed values are stored one after another from the lowest bit of the first byte up.
 *
 * <h2>Guarantees</h2>
 * Rows are in the order of the sorting key, rows with equal keys in the order they came in. NULL and NaN sort last. The content checksum
 * covers the order and the text of types, the values and the row count; not names, encodings, dictionaries, or the values under a NULL.
 *
 * <h2>After a crash</h2>
 * An incomplete file is never taken for a part: the manifest is its last pair, and the file or a copy of it is durable before it is announced.
 */
@NullMarked
package io.millrace.storage.part;

import org.jspecify.annotations.NullMarked;
