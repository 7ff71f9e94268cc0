/** The tutorials of the Kafka table engine and the start pages of the manual, statement by statement, against a cluster. */
@NullMarked
package io.millrace.clustertests.manual;

import org.jspecify.annotations.NullMarked;
