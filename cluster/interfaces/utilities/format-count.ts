/** `12,345`, in every locale. For code that may not import the wording of `reports`. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}
