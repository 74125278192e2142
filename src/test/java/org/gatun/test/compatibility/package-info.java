/** Guards the public Java API against unintended changes. */
package org.gatun.test.compatibility;
