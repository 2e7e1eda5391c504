import { QueryClientProvider } from '@tanstack/react-query'
import { createRoot } from 'react-dom/client'
import { BrowserRouter } from 'react-router'

import { basePath, clusterPrefix } from './data/address.ts'
import { queries } from './data/queries.ts'
import { App } from './shell/app.tsx'
import { restoreTheme } from './shell/theme.tsx'
import { restoreTimeZone } from './shell/time-zone.tsx'

restoreTheme()
restoreTimeZone()
createRoot(document.getElementById('root') ?? document.body).render(
  <QueryClientProvider client={queries}>
    {/* Text fields keep their state in the address, so it must change with the keystroke. */}
    <BrowserRouter basename={basePath + clusterPrefix} useTransitions={false}>
      <App />
    </BrowserRouter>
  </QueryClientProvider>,
)
