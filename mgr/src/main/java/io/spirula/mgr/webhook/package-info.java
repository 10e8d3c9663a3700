/** Posts the changes of the cluster's health to a webhook. */
package io.spirula.mgr.webhook;
