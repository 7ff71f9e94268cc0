/** What the store needs from a disk: small records, a database of parts, and part files. */
@NullMarked
package io.millrace.storage.medium;

import org.jspecify.annotations.NullMarked;
