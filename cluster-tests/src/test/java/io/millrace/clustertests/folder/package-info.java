/** {@code millrace apply} under load and kills, and {@code millrace test}, as the distribution has them. */
@NullMarked
package io.millrace.clustertests.folder;

import org.jspecify.annotations.NullMarked;
