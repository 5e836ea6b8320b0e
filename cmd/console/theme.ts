// Selects the light or the dark theme: the system's preference, unless the user has chosen the other one.
import { useLayoutEffect, useState } from 'preact/hooks';

const CHOICE = 'ledgerline.theme';

export function useTheme(): { readonly isDark: boolean; readonly toggle: () => void } {
  const [system] = useState(() => matchMedia('(prefers-color-scheme: dark)'));
  const current = (): boolean => (localStorage.getItem(CHOICE) ?? (system.matches ? 'dark' : 'light')) === 'dark';
  const [isDark, setIsDark] = useState(current);
  useLayoutEffect(() => {
    system.onchange = () => setIsDark(current());
    document.documentElement.dataset.theme = isDark ? 'dark' : 'light';
  }, [isDark]);
  const toggle = (): void => {
    // Choosing the system's theme follows the system again.
    if (isDark !== system.matches) localStorage.removeItem(CHOICE);
    else localStorage.setItem(CHOICE, isDark ? 'light' : 'dark');
    setIsDark(!isDark);
  };
  return { isDark, toggle };
}
