/** What a run has done, as a file under {@code target/reports}. */
@NullMarked
package io.millrace.clustertests.report;

import org.jspecify.annotations.NullMarked;
