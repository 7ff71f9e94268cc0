/** Named collections: settings that tables share, from SQL or from the configuration. */
@NullMarked
package io.millrace.catalog.namedcollection;

import org.jspecify.annotations.NullMarked;
