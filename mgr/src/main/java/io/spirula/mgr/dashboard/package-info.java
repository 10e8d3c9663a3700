/**
 * The module {@code dashboard}: the management API and the dashboard of the active manager.
 * {@link io.spirula.mgr.dashboard.DashboardModule} starts and stops the HTTP server,
 * {@link io.spirula.mgr.dashboard.ManagementApi} checks requests, and the {@code *Routes} classes handle them. Requests
 * run on the server's threads and reach the manager's data only through
 * {@link io.spirula.mgr.dashboard.HttpToManagerBridge}.
 */
package io.spirula.mgr.dashboard;
