const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

export const isDark = () => document.documentElement.dataset.bsTheme === 'dark';

function apply() {
  document.documentElement.dataset.bsTheme = localStorage.getItem('theme') ?? (systemIsDark.matches ? 'dark' : 'light');
  dispatchEvent(new Event('themechange'));
}

/** Switches between light and dark. After a switch back to the system's theme, the console follows the system again. */
export function toggleTheme() {
  if (isDark() === systemIsDark.matches) {
    localStorage.setItem('theme', isDark() ? 'light' : 'dark');
  } else {
    localStorage.removeItem('theme');
  }
  apply();
}

systemIsDark.addEventListener('change', apply);
apply();
