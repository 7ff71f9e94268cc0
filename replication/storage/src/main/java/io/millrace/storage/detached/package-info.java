/**
 * Parts outside their table: detached parts and frozen parts. Operators copy these folders, also to other clusters.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;store&gt;/detached/&lt;table uuid&gt;/&lt;part&gt;/data.sst     the part's file, at first a hard link
 * &lt;store&gt;/detached/&lt;table uuid&gt;/&lt;part&gt;/part.txt     its {@link PartLabel}, "part-label/1"
 * &lt;store&gt;/detached/&lt;table uuid&gt;/attaching_&lt;token&gt;/  parts whose commit may be under way
 * &lt;store&gt;/detached/&lt;table uuid&gt;/detaching_&lt;token&gt;/  likewise
 * &lt;store&gt;/shadow/&lt;name&gt;/&lt;table uuid&gt;/&lt;part&gt;/        as a detached part; the name is escaped like a znode's
 * &lt;store&gt;/shadow/&lt;name&gt;/&lt;table uuid&gt;.sql            the table's CREATE statement
 * &lt;store&gt;/shadow/&lt;name&gt;/&lt;table uuid&gt;[.&lt;partition&gt;].offsets.txt   Kafka's offsets, for people; no node reads it
 * &lt;store&gt;/shadow/&lt;name&gt;/&lt;table uuid&gt;.unfinished/    being frozen
 * </pre>
 *
 * <h2>Guarantees</h2>
 * Each change is synced before its method returns. The caller makes one change at a time to the folders of a table.
 */
@NullMarked
package io.millrace.storage.detached;

import org.jspecify.annotations.NullMarked;
