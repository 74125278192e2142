/** Tests of Gatun's command-line tools, including comparisons with their C counterparts on the same ring. */
package org.gatun.test.tools;
