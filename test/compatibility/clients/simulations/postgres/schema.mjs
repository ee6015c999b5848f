export const schema =
  'CREATE TABLE orders (id text PRIMARY KEY, token uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT CURRENT_TIMESTAMP)'
