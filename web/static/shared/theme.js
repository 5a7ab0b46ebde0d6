// useTheme sets the theme of this document to "light" or "dark". Any other value follows the system.
export function useTheme(theme) {
    if (theme === "light" || theme === "dark") {
        document.documentElement.dataset.theme = theme;
    } else {
        delete document.documentElement.dataset.theme;
    }
}
