export const revalidate = 1;

export default function Page() {
  return <p>{`next at ${Date.now()}`}</p>;
}
