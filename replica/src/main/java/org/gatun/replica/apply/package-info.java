/**
 * The application's side of the log. {@code SubmissionTracker} batches the commands of this process, and keeps them until they
 * complete. {@code Applier} passes each committed command to the state machine, exactly once.
 */
package org.gatun.replica.apply;
