/**
 * ClickHouse's native protocol, up to revision 54460. Both sides use the lower of their two revisions.
 *
 * <p><b>Terms.</b> A <i>conversation</i> is all that passes on one connection, and has one session. It runs on a virtual thread. A
 * <i>worker</i> is the platform thread that runs one of its statements. The <i>end mark</i> is a Data packet without columns.
 *
 * <p><b>Layout.</b> A packet is its kind and its fields, without a length. Numbers are varints, and texts start with their length. A Data
 * packet has a table name and a Native block, which is in compressed frames if the Query packet says so.
 *
 * <p><b>Steps.</b>
 * <ol>
 * <li>Hello in both directions, or an Exception and the end.
 * <li>The client sends Query, its external tables, and the end mark.
 * <li>For an INSERT without data in its text, the server sends a block without rows. The client sends blocks and the end mark. The server
 * answers each with ProfileEvents; some clients wait for that.
 * <li>For a result, the server sends a block without rows, the rows, Totals, Extremes, ProfileInfo and the end mark.
 * <li>Meanwhile the conversation's thread sends Progress and looks for Cancel.
 * <li>The statement's resources are released. The server sends EndOfStream or Exception. Then step 2 again, or Ping and Pong.
 * </ol>
 *
 * <p><b>Guarantees.</b> An INSERT gets EndOfStream only after all its rows are committed. Data without the end mark fail the INSERT. A
 * client that disconnects has its statement cancelled. After a packet that cannot be read, nothing more is read as a packet: the client
 * gets an Exception and the connection ends. Queues are bounded in both directions, and packets count as statements' memory.
 *
 * <p><b>After a crash.</b> Nothing here is durable.
 */
@NullMarked
package io.millrace.server.tcp;

import org.jspecify.annotations.NullMarked;
