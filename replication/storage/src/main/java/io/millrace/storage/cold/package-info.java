/** The files of cold parts, in an {@link io.millrace.storage.object.ObjectStore}. */
@NullMarked
package io.millrace.storage.cold;

import org.jspecify.annotations.NullMarked;
